/** The state machines and services that a node has, and whether they can run a configuration. */
@NullMarked
package io.concordat.node.internal.code;

import org.jspecify.annotations.NullMarked;
