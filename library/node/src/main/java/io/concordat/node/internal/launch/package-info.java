/** Starts a node: in a program, in a process of its own, or in the background. */
@NullMarked
package io.concordat.node.internal.launch;

import org.jspecify.annotations.NullMarked;
