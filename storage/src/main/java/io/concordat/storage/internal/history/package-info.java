/**
 * The committed entries that {@code log.history} keeps in {@code data/history}. Only tools read them, so they are
 * neither synced nor sealed, and any trouble leaves only a gap. {@code HistoryAppender} takes them from the applying
 * threads, {@code HistoryFolder} decides what stays, and {@code EntryFile} is the format. {@code
 * LogComparison} and {@code ChainMatch} find the entries that an older copy of the log has undone.
 */
@NullMarked
package io.concordat.storage.internal.history;

import org.jspecify.annotations.NullMarked;
