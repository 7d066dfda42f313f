package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * XXH64, as specified in github.com/Cyan4973/xxHash. It tells users' data apart where SHA-256 costs too much. A CRC
 * cannot do that: it is linear, so all data of one length that ends with its own CRC has the same one. This hash is no
 * defence against an attacker. Its values are part of the state, so they must not change.
 */
public final class FastHash {
    private static final long P1 = 0x9E3779B185EBCA87L;
    private static final long P2 = 0xC2B2AE3D27D4EB4FL;
    private static final long P3 = 0x165667B19E3779F9L;
    private static final long P4 = 0x85EBCA77C2B2AE63L;
    private static final long P5 = 0x27D4EB2F165667C5L;
    private static final int STRIPE = 32;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private FastHash() {}

    /** To hash several parts, pass the hash of one as the {@code seed} of the next. */
    public static long of(Bytes data, long seed) {
        byte[] in = data.backingArray();
        int end = data.backingOffset() + data.length();
        int at = end - data.length() % STRIPE;
        long hash = (data.length() < STRIPE ? seed + P5 : stripes(in, data.backingOffset(), at, seed)) + data.length();
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            hash = Long.rotateLeft(hash ^ round(0, (long) LONGS.get(in, at)), 27) * P1 + P4;
        }
        if (end - at >= Integer.BYTES) {
            hash = Long.rotateLeft(hash ^ (Integer.toUnsignedLong((int) INTS.get(in, at)) * P1), 23) * P2 + P3;
            at += Integer.BYTES;
        }
        for (; at < end; at++) {
            hash = Long.rotateLeft(hash ^ ((in[at] & 0xff) * P5), 11) * P1;
        }
        hash = (hash ^ (hash >>> 33)) * P2;
        hash = (hash ^ (hash >>> 29)) * P3;
        return hash ^ (hash >>> 32);
    }

    private static long stripes(byte[] in, int from, int to, long seed) {
        long a = seed + P1 + P2;
        long b = seed + P2;
        long c = seed;
        long d = seed - P1;
        for (int at = from; at < to; at += STRIPE) {
            a = round(a, (long) LONGS.get(in, at));
            b = round(b, (long) LONGS.get(in, at + 8));
            c = round(c, (long) LONGS.get(in, at + 16));
            d = round(d, (long) LONGS.get(in, at + 24));
        }
        long hash = Long.rotateLeft(a, 1) + Long.rotateLeft(b, 7) + Long.rotateLeft(c, 12) + Long.rotateLeft(d, 18);
        return merge(merge(merge(merge(hash, a), b), c), d);
    }

    private static long round(long lane, long input) {
        return Long.rotateLeft(lane + input * P2, 31) * P1;
    }

    private static long merge(long hash, long lane) {
        return (hash ^ round(0, lane)) * P1 + P4;
    }
}
