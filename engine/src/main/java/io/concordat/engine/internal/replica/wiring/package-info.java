/** The parts of a node and of a group. Only the classes that wire a node, a group or a replica may use this package. */
@NullMarked
package io.concordat.engine.internal.replica.wiring;

import org.jspecify.annotations.NullMarked;
