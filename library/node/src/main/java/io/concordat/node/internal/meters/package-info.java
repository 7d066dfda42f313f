/** The metrics of a node, as meters of Micrometer. */
@NullMarked
package io.concordat.node.internal.meters;

import org.jspecify.annotations.NullMarked;
