/** Durable files, the volume on which they lie, and RocksDB's native library. */
@NullMarked
package io.concordat.storage.internal.files;

import org.jspecify.annotations.NullMarked;
