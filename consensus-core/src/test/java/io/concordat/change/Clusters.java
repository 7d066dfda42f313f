package io.concordat.change;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Configurations and certificates with real keys. */
final class Clusters {
    static final Bytes ID = Bytes.wrap(new byte[16]);
    static final Verifier VERIFIER = new Verifier.Ed25519Verifier();

    private Clusters() {}

    static Signer signer(int node) {
        return new Signer.Ed25519Signer(Hash.of(Bytes.utf8("node " + node)).bytes());
    }

    static ClusterMember member(int node, boolean voter) {
        return new ClusterMember(node, signer(node).publicKey(), voter, "host-" + node, 7400, 7401, "");
    }

    static Configuration first(String protocol, int voters) {
        Roster roster = new Roster(
                protocol,
                IntStream.rangeClosed(1, voters)
                        .mapToObj(node -> member(node, true))
                        .toList());
        return Configuration.first(
                roster,
                List.of(new EnrolledClient("admin", signer(100).publicKey(), true)),
                List.of(new GroupDefinition(0, "main", List.of("lock"), List.of("2"), 0)),
                Settings.NONE,
                2);
    }

    static HandoverCertificate certificate(int group, Configuration next, int... signers) {
        Handover handover = new Handover(
                new GroupContext(ID, group, next.epoch() - 1),
                10 * next.epoch(),
                Hash.ZERO,
                5,
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                next.epoch());
        TreeMap<Integer, Bytes> signatures = new TreeMap<>();
        for (int node : signers) {
            signatures.put(node, signer(node).sign(handover.signedBytes()));
        }
        return new HandoverCertificate(handover, signatures);
    }
}
