/** The contract of a node's disk: a key-value store with synced writes, small slot files, and snapshot folders. */
@NullMarked
package io.concordat.engine.internal.log.disk;

import org.jspecify.annotations.NullMarked;
