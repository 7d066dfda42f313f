/**
 * The log in preallocated, reused files: {@code log.store=segments}. Each write is appended as one {@code Frame}, and
 * an index in memory says where the present value of each key is. Start with {@code SegmentLog}; {@code SegmentReplay}
 * holds the rules of a start, and {@code SegmentCleaner} those for giving space back.
 */
@NullMarked
package io.concordat.storage.internal.segments;

import org.jspecify.annotations.NullMarked;
