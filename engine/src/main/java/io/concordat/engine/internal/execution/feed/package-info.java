/** The changes that a group has executed, as listeners get them. */
@NullMarked
package io.concordat.engine.internal.execution.feed;

import org.jspecify.annotations.NullMarked;
