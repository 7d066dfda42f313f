package io.concordat.crypto;

import io.concordat.bytes.Hash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * About the last 32,768 hashes that were added, in a little over 1 MiB. Each hash belongs to a bucket, and replaces the
 * oldest one there. A map would take four times the heap, in objects that the collector has to copy. Thread-safe.
 */
final class RecentHashes {
    private static final int BUCKETS = 4_096;
    private static final int BUCKET_BYTES = 8 * Hash.LENGTH;

    /** Whole hashes, the newest first. */
    private final byte[] @Nullable [] buckets = new byte[BUCKETS][];

    synchronized boolean contains(Hash hash) {
        byte[] bucket = buckets[placeOf(hash)];
        byte[] wanted = hash.bytes().toArray();
        for (int at = 0; bucket != null && at < BUCKET_BYTES; at += Hash.LENGTH) {
            if (Arrays.equals(bucket, at, at + Hash.LENGTH, wanted, 0, Hash.LENGTH)) {
                return true;
            }
        }
        return false;
    }

    synchronized void add(Hash hash) {
        byte[] bucket = buckets[placeOf(hash)];
        if (bucket == null) {
            // No known input has the hash of these zeros.
            bucket = new byte[BUCKET_BYTES];
            buckets[placeOf(hash)] = bucket;
        }
        System.arraycopy(bucket, 0, bucket, Hash.LENGTH, BUCKET_BYTES - Hash.LENGTH);
        System.arraycopy(hash.bytes().toArray(), 0, bucket, 0, Hash.LENGTH);
    }

    private static int placeOf(Hash hash) {
        return Math.floorMod(hash.bytes().u64(0), BUCKETS);
    }
}
