package io.concordat.storage.internal.segments;

/** Where an {@link Operation} is stored; {@code length} includes its header. */
record StoredAt(int segment, int offset, int length) {}
