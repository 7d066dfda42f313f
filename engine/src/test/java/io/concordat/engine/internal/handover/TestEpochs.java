package io.concordat.engine.internal.handover;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster whose nodes have real keys, and what they sign. */
public final class TestEpochs {
    public static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    public static final Verifier VERIFIER = new Verifier.Ed25519Verifier();

    private TestEpochs() {}

    public static Signer signer(int node) {
        return new Signer.Ed25519Signer(Hash.of(Bytes.utf8("node " + node)).bytes());
    }

    public static Configuration first(String protocol, int voters) {
        List<ClusterMember> members = IntStream.rangeClosed(1, voters)
                .mapToObj(node -> new ClusterMember(node, signer(node).publicKey(), true, "", 0, 0, ""))
                .toList();
        return Configuration.first(
                new Roster(protocol, members),
                List.of(),
                List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
                Settings.NONE,
                2);
    }

    public static EpochHistory origin(Configuration first) {
        return new EpochHistory(CLUSTER, first.roster());
    }

    /** {@code history} after all its voters have ended its epoch at {@code last}. */
    public static EpochHistory ended(EpochHistory history, LogTail last, Configuration next) throws MalformedException {
        return ended(history, last, next, Map.of());
    }

    /** {@code ready}: the incarnations that have signed READY, by node. */
    public static EpochHistory ended(EpochHistory history, LogTail last, Configuration next, Map<Integer, Long> ready)
            throws MalformedException {
        Handover handover = new Handover(
                history.context(history.epoch()),
                last.index(),
                last.hash(),
                1_000,
                next.roster(),
                next.digest(),
                new TreeMap<>(ready),
                next.epoch());
        TreeMap<Integer, Bytes> signatures = new TreeMap<>();
        history.roster()
                .voters()
                .forEach(voter ->
                        signatures.put(voter.node(), signer(voter.node()).sign(handover.signedBytes())));
        return history.extend(new EpochUpdate(List.of(new HandoverCertificate(handover, signatures)), next), VERIFIER);
    }

    /** The first entry of epoch 0, and empty ones of {@code term} up to {@code last}. */
    public static List<LogEntry> chain(EpochHistory origin, long term, long last) {
        List<LogEntry> chain = new ArrayList<>(
                List.of(LogChain.genesis(origin.context(0), origin.roster().membership(0))));
        for (long index = 2; index <= last; index++) {
            chain.add(LogChain.append(
                    chain.get(chain.size() - 1).hash(), term, Batch.of(index, index, 0, List.of()), origin.context(0)));
        }
        return chain;
    }

    public static LogTail position(LogEntry entry) {
        return new LogTail(entry.term(), entry.index(), entry.hash());
    }
}
