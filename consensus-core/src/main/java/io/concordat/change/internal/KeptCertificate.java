package io.concordat.change.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Roster;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A verified certificate in the heap. Every group of a node keeps one for each of its epochs, so they share their
 * rosters, and the old ones, which only a member that is far behind asks for, are packed into a quarter of the space.
 */
sealed interface KeptCertificate {
    Roster next();

    HandoverCertificate certificate();

    /** {@code before}: the members of the epoch that it ends. */
    static KeptCertificate of(HandoverCertificate certificate, Roster before) {
        Handover own = certificate.handover();
        Roster next = own.next().equals(before) ? before : own.next();
        return new Whole(new HandoverCertificate(
                new Handover(
                        own.ended(),
                        own.index(),
                        own.hash(),
                        own.clusterNanos(),
                        next,
                        own.configuration(),
                        own.ready(),
                        own.nextEpoch()),
                certificate.signatures()));
    }

    default KeptCertificate packed() {
        HandoverCertificate whole = certificate();
        Handover own = whole.handover();
        ByteWriter out = new ByteWriter(512)
                .raw(own.ended().prefix())
                .u64(own.nextEpoch())
                .u64(own.index())
                .raw(own.hash().bytes())
                .u64(own.clusterNanos())
                .raw(own.configuration().bytes())
                .list(own.ready().entrySet(), (each, to) -> to.u32(each.getKey())
                        .u64(each.getValue()))
                .list(whole.signatures().entrySet(), (each, to) -> to.u32(each.getKey())
                        .sized(each.getValue()));
        return new Packed(next(), out.toBytes().compact());
    }

    record Whole(HandoverCertificate certificate) implements KeptCertificate {
        @Override
        public Roster next() {
            return certificate.handover().next();
        }
    }

    record Packed(Roster next, Bytes rest) implements KeptCertificate {
        @Override
        public HandoverCertificate certificate() {
            try {
                return ByteReader.all(rest, this::unpack);
            } catch (MalformedException e) {
                throw new IllegalStateException("a certificate that this process has packed", e);
            }
        }

        private HandoverCertificate unpack(ByteReader in) throws MalformedException {
            GroupContext ended = new GroupContext(in.raw(GroupContext.CLUSTER_ID_LENGTH), in.u32(), in.u64());
            long nextEpoch = in.u64();
            long index = in.u64();
            Hash hash = new Hash(in.raw(Hash.LENGTH));
            long clusterNanos = in.u64();
            Hash configuration = new Hash(in.raw(Hash.LENGTH));
            SortedMap<Integer, Long> ready = new TreeMap<>();
            for (int left = in.count(12); left > 0; left--) {
                ready.put(in.u32(), in.u64());
            }
            SortedMap<Integer, Bytes> signatures = new TreeMap<>();
            for (int left = in.count(8); left > 0; left--) {
                signatures.put(in.u32(), in.sized(in.remaining()));
            }
            return new HandoverCertificate(
                    new Handover(ended, index, hash, clusterNanos, next, configuration, ready, nextEpoch), signatures);
        }
    }
}
