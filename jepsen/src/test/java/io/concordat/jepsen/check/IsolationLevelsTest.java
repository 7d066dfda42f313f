package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.IsolationLevel;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random histories of a database whose reads are stale or dirty, at every level. */
class IsolationLevelsTest {
    private static final int HISTORIES = Integer.getInteger("concordat.fuzz", 12_000) / 8;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyLevelDecidesAsBruteForceDoes(boolean lists) {
        Transactions model = lists ? Transactions.listAppend() : Transactions.registers(0L);
        Set<String> names = new TreeSet<>();
        Set<Integer> levelsKept = new TreeSet<>();
        for (long seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<Operation> history =
                    generate(model, 3 + random.nextInt(4), 1 + random.nextInt(6), random.nextInt(4), random);
            List<IsolationLevel> kept = Stream.of(IsolationLevel.values())
                    .filter(level -> new IsolationByBruteForce(model.at(level)).allows(history))
                    .toList();
            levelsKept.add(kept.size());
            for (IsolationLevel level : IsolationLevel.values()) {
                Judgement judgement = judge(model.at(level), history);
                assertThat(judgement.validity())
                        .as("seed %s, %s: %s", seed, level, history)
                        .isEqualTo(kept.contains(level) ? Validity.VALID : Validity.INVALID);
                for (Anomaly anomaly :
                        TransactionsTest.anomalies(judgement.decisive().problem())) {
                    names.add(anomaly.name());
                    assertThat(kept).as("seed %s: %s", seed, anomaly).doesNotContain(anomaly.breaks());
                    assertThat(anomaly.operations().subList(0, anomaly.cycle().size()))
                            .doesNotHaveDuplicates();
                }
            }
        }
        assertThat(levelsKept).containsExactly(0, 1, 2, 3, 4);
        assertThat(names).contains("G1b", "G1c", "internal", "lost-update", "G-single", "G2-item", "no-write-order");
    }

    /** These are large enough for wrong guesses, which the search must take back. */
    @Test
    void theWritesOfManyConcurrentClientsFindTheirOrder() {
        Transactions model = Transactions.registers(0L);
        for (int seed = 0; seed < HISTORIES / 150; seed++) {
            List<Operation> history = generate(model, 300, 40, 0, new Random(seed));
            for (IsolationLevel level : IsolationLevel.values()) {
                assertThat(judge(model.at(level), history).validity())
                        .as("seed %s, %s", seed, level)
                        .isEqualTo(Validity.VALID);
            }
        }
    }

    private static Judgement judge(Transactions model, List<Operation> history) {
        Judgement judgement =
                Checker.standard().judge(model, History.of(history), SearchBudget.of(TimeUnit.MINUTES.toNanos(2)));
        assertThat(judgement.engines()).containsExactly("dependencies");
        return judgement;
    }

    /** Sloppiness 0 reads the newest state, 1 and 2 read old snapshots, and 3 sometimes reads any state. */
    private static List<Operation> generate(Transactions model, int count, int overlap, int sloppiness, Random random) {
        IsolationByBruteForce database = new IsolationByBruteForce(model);
        List<Map<Object, Object>> log = new ArrayList<>(List.of(Map.of()));
        List<Map<Object, Object>> dirty = new ArrayList<>(log);
        List<List<Object>> reads = new ArrayList<>();
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<Object, Object> view = new HashMap<>(log.get(sloppiness == 0 ? i : random.nextInt(i + 1)));
            Map<Object, Object> state = new HashMap<>(log.get(i));
            List<Object> steps = new ArrayList<>();
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                Long key = random.nextLong(3 + count / 50);
                if (random.nextBoolean()) {
                    reads.add(Arrays.asList("r", key, view.getOrDefault(key, model.unwritten())));
                    steps.add(reads.get(reads.size() - 1));
                } else {
                    MicroOperation write = new MicroOperation(model.update(), key, (long) dirty.size());
                    database.write(view, write);
                    database.write(state, write);
                    dirty.add(Map.copyOf(state));
                    steps.add(List.of(model.lists() ? "append" : "w", key, write.known()));
                }
            }
            log.add(state);
            boolean answered = random.nextInt(10) > 0;
            int called = (i + overlap - random.nextInt(overlap)) * 2 * count + i;
            int returned = (i + overlap + random.nextInt(overlap)) * 2 * count + count + i;
            history.add(new Operation(
                    i,
                    i,
                    "txn",
                    null,
                    steps,
                    answered ? steps : null,
                    answered,
                    Operation.Interval.of(called, answered ? returned : Operation.Interval.NEVER)));
        }
        for (List<Object> read : reads) {
            if (sloppiness == 3 && random.nextInt(3) == 0) {
                read.set(2, dirty.get(random.nextInt(dirty.size())).getOrDefault(read.get(1), model.unwritten()));
            }
        }
        history.sort(Comparator.comparingInt(Operation::called));
        return history;
    }
}
