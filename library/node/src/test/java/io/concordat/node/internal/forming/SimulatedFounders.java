package io.concordat.node.internal.forming;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Question;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Founders that run {@link FormingRules}, with their disks and the messages between them. */
final class SimulatedFounders {
    private static final FormingAnswer LOST = new FormingAnswer.None("no answer", false);

    private final List<String> names;
    private final List<Founder> founders = new ArrayList<>();
    /** They may arrive late and repeatedly, also after their sender has lost its disk. */
    private final List<Asked> questions = new ArrayList<>();

    private final Map<List<String>, Asked> newest = new HashMap<>();
    private int drawn;

    /** {@code round} collects the answers; only the sender's open round is ever read. */
    private record Asked(Question question, Map<String, FormingAnswer> round) {}

    private static final class Founder {
        FormingAnswer.Empty own;
        FormingAnswer.Formed stored;
        FormingRules rules;
        Map<String, FormingAnswer> round;
        FormingRules.Decision decision;
    }

    SimulatedFounders(int count) {
        names = IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
        for (int i = 0; i < count; i++) {
            founders.add(new Founder());
            wipe(i);
        }
    }

    static Bytes bytes(int value, int length) {
        return new ByteWriter(length)
                .u32(value)
                .raw(Bytes.wrap(new byte[length - 4]))
                .toBytes();
    }

    static FormingAnswer.Formed cluster(int id, List<Bytes> keys) {
        List<NodeEntry> nodes = IntStream.range(0, keys.size())
                .mapToObj(i -> new NodeEntry(i + 1, "h" + i, 1, 2, keys.get(i)))
                .toList();
        ClusterFile first = new ClusterFile(
                bytes(id, 16),
                "raft",
                nodes,
                List.of(),
                List.of(),
                List.of(),
                Settings.NONE,
                new TreeMap<>(),
                Revisions.OLDEST);
        return new FormingAnswer.Formed(first, first.history());
    }

    void wipe(int i) {
        founders.get(i).own = new FormingAnswer.Empty(bytes(++drawn, 32), bytes(++drawn, 32), new TreeMap<>());
        founders.get(i).stored = null;
        restart(i);
    }

    void restart(int i) {
        Founder founder = founders.get(i);
        founder.rules = new FormingRules(names, names.get(i), founder.own, null);
        founder.round = null;
        founder.decision = null;
    }

    /** Begins a round, ends it, or stores its decision. Answers that have not arrived are lost. */
    void advance(int i) {
        Founder founder = founders.get(i);
        if (founder.stored != null) {
            return;
        } else if (founder.decision instanceof FormingRules.Form form) {
            founder.stored = cluster(
                    ++drawn,
                    form.founders().stream().map(FormingAnswer.Empty::key).toList());
        } else if (founder.decision instanceof FormingRules.Adopt adopt) {
            founder.stored = adopt.cluster();
        } else if (founder.round == null) {
            founder.round = new HashMap<>();
            for (Question question : founder.rules.beginRound()) {
                Asked asked = new Asked(question, founder.round);
                questions.add(asked);
                newest.put(List.of(question.from(), question.to()), asked);
            }
        } else {
            names.forEach(name -> founder.round.putIfAbsent(name, LOST));
            founder.decision = founder.rules.endRound(founder.round);
            founder.round = null;
        }
    }

    /** The receiver answers the newest question of {@code from}, once. */
    void deliver(int from, int to) {
        Asked asked = newest.remove(List.of(names.get(from), names.get(to)));
        if (asked != null) {
            deliver(asked);
        }
    }

    void deliverAny(Random random) {
        if (!questions.isEmpty()) {
            deliver(questions.get(random.nextInt(questions.size())));
        }
    }

    private void deliver(Asked asked) {
        Founder receiver = founders.get(names.indexOf(asked.question().to()));
        FormingAnswer answer = receiver.stored == null ? receiver.rules.answer(asked.question()) : receiver.stored;
        asked.round().putIfAbsent(asked.question().to(), answer);
    }

    /** One step of {@code i}; a round that it begins loses no message. */
    void advanceAndAsk(int i) {
        advance(i);
        IntStream.range(0, names.size()).forEach(to -> deliver(i, to));
    }

    /** Without faults, for long enough. */
    void settle(int... running) {
        for (int step = 0; step < 12; step++) {
            for (int i : running) {
                advance(i);
                IntStream.of(running).forEach(to -> deliver(i, to));
            }
        }
    }

    boolean hasCluster(int i) {
        return founders.get(i).stored != null;
    }

    /** The ids of the stored clusters. */
    List<Bytes> clusters() {
        return founders.stream()
                .map(founder -> founder.stored)
                .filter(Objects::nonNull)
                .map(cluster -> cluster.first().id())
                .distinct()
                .toList();
    }
}
