/** Locks on ZooKeeper, with Curator. */
@NullMarked
package io.concordat.benchmark.zookeeper;

import org.jspecify.annotations.NullMarked;
