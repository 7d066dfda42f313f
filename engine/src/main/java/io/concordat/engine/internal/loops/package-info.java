/** The threads of a node, and which group runs on which of them. */
@NullMarked
package io.concordat.engine.internal.loops;

import org.jspecify.annotations.NullMarked;
