/** A keyed durable store in RocksDB: its directory, its checkpoints and its native memory. */
@NullMarked
package io.concordat.storage.internal.store;

import org.jspecify.annotations.NullMarked;
