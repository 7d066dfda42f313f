package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.state.legacy.FirstRevisionEntries;

/**
 * The group's own entry in its state, covered by the state's root.
 *
 * @param index the last batch executed; 0 for none
 * @param expireAfter the user's timers do not run before this time. It is set when they failed, so that every
 *     replica tries again at the same batch
 * @param chain a hash over all batches executed so far, in order: equal states with different histories differ in
 *     it
 */
record GroupFacts(long index, long effectiveNanos, long expireAfter, Hash chain) {
    static final Bytes KEY = Bytes.wrap(new byte[] {0, 'm'});
    static final Bytes CONFIGURATION_KEY = Bytes.wrap(new byte[] {0, 'c'});
    static final GroupFacts NONE = new GroupFacts(0, 0, 0, Hash.ZERO);

    private static final int VERSION = 1;
    private static final int LENGTH = 57;
    private static final Bytes DOMAIN = Bytes.utf8("concordat/executed/1\n");

    static GroupFacts read(View state) throws MalformedException {
        Bytes encoded = state.get(KEY);
        if (encoded == null) {
            return NONE;
        }
        ByteReader in = new ByteReader(FirstRevisionEntries.presentFacts(encoded));
        int version = in.u8();
        GroupFacts facts = new GroupFacts(in.u64(), in.u64(), in.u64(), new Hash(in.raw(Hash.LENGTH)));
        in.end();
        if (version != VERSION || facts.index <= 0 || facts.effectiveNanos < 0) {
            throw new MalformedException("group facts version " + version + ", index " + facts.index);
        }
        return facts;
    }

    /** Gives {@code state} another index. */
    static void moveTo(long index, KeyedState state) {
        try {
            GroupFacts facts = read(state);
            state.put(KEY, new GroupFacts(index, facts.effectiveNanos, facts.expireAfter, facts.chain).encode());
        } catch (MalformedException e) {
            throw new IllegalArgumentException("the state has no valid index: " + e.getMessage(), e);
        }
    }

    GroupFacts after(long nextIndex, long nextNanos, Hash entryHash) {
        return new GroupFacts(nextIndex, nextNanos, expireAfter, Hash.of(DOMAIN, chain.bytes(), entryHash.bytes()));
    }

    GroupFacts expiringAfter(long nanos) {
        return new GroupFacts(index, effectiveNanos, nanos, chain);
    }

    Bytes encode() {
        return new ByteWriter(LENGTH)
                .u8(VERSION)
                .u64(index)
                .u64(effectiveNanos)
                .u64(expireAfter)
                .raw(chain.bytes())
                .toBytes();
    }
}
