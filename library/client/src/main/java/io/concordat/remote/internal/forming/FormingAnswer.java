package io.concordat.remote.internal.forming;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.net.internal.keys.ClusterSecret;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a peer says to a {@link Question}. */
public sealed interface FormingAnswer {
    Bytes encode();

    /**
     * The peer has no cluster.
     *
     * @param key its public key as a member
     * @param programKey the public key of the program that hosts it
     * @param terms what all founders must have in common: peers, groups and agreed settings
     */
    record Empty(Bytes key, Bytes programKey, SortedMap<String, String> terms) implements FormingAnswer {
        public Empty {
            terms = Collections.unmodifiableSortedMap(new TreeMap<>(terms));
        }

        @Override
        public Bytes encode() {
            return new ByteWriter(512)
                    .u8(1)
                    .raw(key)
                    .raw(programKey)
                    .list(terms.entrySet(), (term, out) -> out.sized(Bytes.utf8(term.getKey()))
                            .sized(Bytes.utf8(term.getValue())))
                    .toBytes();
        }
    }

    /** The peer has stored this cluster. */
    record Formed(ClusterFile first, EpochHistory history) implements FormingAnswer {
        /** The keys of the newest epoch. */
        public List<EnrolledClient> clients() {
            return history.configuration() == null
                    ? first.enrolled()
                    : history.configuration().clients();
        }

        /** The reading of the secret's file with which this cluster was formed. */
        public ClusterSecret reading(ClusterSecret secret) {
            Stream<Bytes> present = clients().stream().map(EnrolledClient::key);
            return secret.of(
                    first.id(), Stream.concat(first.admins().stream(), present).toList());
        }

        @Override
        public Bytes encode() {
            return new ByteWriter(4_096)
                    .u8(2)
                    .sized(Bytes.utf8(first.write()))
                    .sized(Bytes.utf8(EpochsFile.text(history)))
                    .toBytes();
        }
    }

    /**
     * Neither, or no answer.
     *
     * @param refused whether the peer does not accept the secret
     */
    record None(String reason, boolean refused) implements FormingAnswer {
        /** Release 0.15 rejects a further kind or field, so the encoding has only these words to say so. */
        private static final String WAITS_FOR = "it waits for cluster ";

        /** The answer of an empty founder that has heard of {@code cluster}, and may need to be reminded of it. */
        public static None waitingFor(Bytes cluster) {
            return new None(WAITS_FOR + cluster.toHex(), false);
        }

        public boolean waitsForCluster() {
            return reason.startsWith(WAITS_FOR);
        }

        @Override
        public Bytes encode() {
            return new ByteWriter(256)
                    .u8(3)
                    .sized(Bytes.utf8(reason))
                    .flag(refused)
                    .toBytes();
        }
    }

    /** Verifies the certificates of a cluster. */
    static FormingAnswer decode(Bytes encoded) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int kind = in.u8();
            return switch (kind) {
                case 1 -> new Empty(in.raw(32).compact(), in.raw(32).compact(), terms(in));
                case 2 -> formed(text(in), text(in));
                case 3 -> new None(text(in), in.flag());
                default -> throw new MalformedException("an answer has the unknown kind " + kind);
            };
        });
    }

    private static Formed formed(String cluster, String epochs) throws MalformedException {
        try {
            ClusterFile first = ClusterFile.parse(cluster, "its " + ClusterFile.NAME);
            return new Formed(first, EpochsFile.parse(epochs, "its file " + EpochsFile.NAME, first));
        } catch (ConfigRefused e) {
            throw new MalformedException(String.valueOf(e.getMessage()), e);
        }
    }

    private static SortedMap<String, String> terms(ByteReader in) throws MalformedException {
        SortedMap<String, String> terms = new TreeMap<>();
        for (int left = in.count(8); left > 0; left--) {
            terms.put(text(in), text(in));
        }
        return terms;
    }

    /** The transport limits the whole answer. */
    private static String text(ByteReader in) throws MalformedException {
        return in.sized(in.remaining()).toUtf8();
    }
}
