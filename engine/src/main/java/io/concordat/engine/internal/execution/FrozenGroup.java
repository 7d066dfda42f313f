package io.concordat.engine.internal.execution;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.FingerprintRule;
import io.concordat.engine.internal.state.FrozenState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * A group's whole state at one index. Immutable; thread-safe.
 *
 * @param view all keyed state, sessions and configuration included
 * @param own the view of a machine that keeps a structure of its own, or null. In a restore it may be the content of
 *     a durable store
 */
public record FrozenGroup(long index, long effectiveNanos, FrozenState view, @Nullable Frozen own) {
    private static final Bytes DOMAIN = Bytes.utf8("concordat/group/1\n");

    /**
     * What a snapshot of this is to give, in short.
     *
     * @param bytes the size of all chunks and a durable store together
     */
    public record Content(Hash root, long bytes) {}

    /**
     * State hash and size: equal on all replicas at equal indexes. Costs what changed since the last root, and a full
     * pass over a structure of the machine's own; not for an event loop.
     */
    public Content content() {
        Frozen structure = own;
        if (structure == null) {
            Summary store = StoreRecord.read(view);
            return new Content(view.root(), view.bytes() + (store == null ? 0 : store.bytes()));
        }
        MessageDigest sha = Hash.newDigest();
        CountingStream count = new CountingStream();
        write(structure, new DigestOutputStream(count, sha));
        Hash digest = new Hash(Bytes.wrap(sha.digest()));
        return new Content(root(view.root(), digest), view.bytes() + count.bytes);
    }

    /** The fingerprint of the machine's own structure. It takes a full pass, but is cheaper than the state hash. */
    public long ownFingerprint(FingerprintRule rule) {
        Checksum sum = rule.forStructure();
        if (own != null) {
            write(own, new CheckedOutputStream(new CountingStream(), sum));
        }
        return sum.getValue();
    }

    /** The machine's own structure, for {@code restore}. */
    InputStream ownBytes() {
        return bytesOf(own);
    }

    static ByteArrayInputStream bytesOf(@Nullable Frozen structure) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (structure != null) {
            write(structure, bytes);
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    private static void write(Frozen structure, OutputStream out) {
        try (out) {
            structure.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("the state machine's frozen view cannot be written", e);
        }
    }

    /** The same state, whose own structure is written through {@code calls}. */
    public FrozenGroup guardedBy(MachineCalls calls) {
        return own == null ? this : new FrozenGroup(index, effectiveNanos, view, new GuardedView(own, calls, index));
    }

    /** The size of the keyed state, as {@code limits.state-bytes} counts it. */
    public long stateBytes() {
        return view.heapBytes();
    }

    /** The state hash alone. */
    public Hash root() {
        return content().root();
    }

    /** The state hash of keyed state with this root, and of a structure of the machine's own with this digest. */
    public static Hash root(Hash keyed, @Nullable Hash own) {
        return own == null ? keyed : Hash.of(DOMAIN, keyed.bytes(), own.bytes());
    }

    private static final class CountingStream extends OutputStream {
        private long bytes;

        @Override
        public void write(int b) {
            bytes++;
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            bytes += length;
        }
    }
}
