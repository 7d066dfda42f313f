/** The setup from which a node's replicas start. Production and simulator pass it to the same {@code ReplicaHost}. */
@NullMarked
package io.concordat.engine;

import org.jspecify.annotations.NullMarked;
