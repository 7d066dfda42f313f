/** A group's way from one configuration to the next. */
@NullMarked
package io.concordat.engine.internal.change;

import org.jspecify.annotations.NullMarked;
