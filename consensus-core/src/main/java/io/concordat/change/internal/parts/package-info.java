/** The parts of which a configuration is made. */
@NullMarked
package io.concordat.change.internal.parts;

import org.jspecify.annotations.NullMarked;
