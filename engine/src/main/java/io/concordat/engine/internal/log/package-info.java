/**
 * The log on disk: the format of records, how a log is opened and verified, and the one writer that all groups share.
 * Files and RocksDB are behind {@link io.concordat.engine.internal.log.disk.Disk}.
 */
@NullMarked
package io.concordat.engine.internal.log;

import org.jspecify.annotations.NullMarked;
