/** The links between members: the port for nodes, the lanes to each peer, visits to peers in other epochs. */
@NullMarked
package io.concordat.net.internal.peer;

import org.jspecify.annotations.NullMarked;
