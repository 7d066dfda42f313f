package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The anomalies of list-append and rw-register. */
class TransactionsTest {
    private static final int HISTORIES = Integer.getInteger("concordat.fuzz", 12_000) / 12;

    private static SearchBudget budget() {
        return SearchBudget.of(TimeUnit.MINUTES.toNanos(1));
    }

    /** Transactions between slashes are concurrent, and a semicolon waits for all before it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            G0 | 2 | [:append 0 1] [:append 1 1] / [:append 0 2] [:append 1 2] / [:r 0 [1 2]] [:r 1 [2 1]]
            G1c                | 2 | [:append 0 1] [:r 1 [1]] / [:append 1 1] [:r 0 [1]]
            G-single           | 2 | [:append 0 1] [:append 1 1] / [:r 0 [1]] [:r 1 nil]
            G2-item            | 2 | [:r 0 []] [:append 1 1] / [:r 1 []] [:append 0 1]
            lost-update        | 2 | [:r 0 []] [:append 0 1] / [:r 0 []] [:append 0 2]
            G0-realtime        | 2 | [:append 0 1]; [:append 0 2]; [:r 0 [2 1]]
            G-single-realtime  | 2 | [:append 0 1]; [:r 5 []]; [:r 5 []]; [:r 0 []]
            G1a                | 0 | [:append 0 1] / [:r 0 [1 2]]
            G1b                | 0 | [:append 0 1] [:append 0 2] / [:r 0 [1]]
            internal           | 0 | [:append 0 1] [:r 0 []]
            duplicate-elements | 0 | [:append 0 1] / [:r 0 [1 1]]
            incompatible-order | 0 | [:append 0 1] / [:append 0 2] / [:r 0 [1]] / [:r 0 [2]]
            torn-append        | 0 | [:append 0 1] [:append 0 2] / [:r 0 [2]]
            G-single-realtime  | 2 | [:w 0 1]; [:w 0 2]; [:r 0 1]
            lost-update        | 2 | [:w 0 1]; [:r 0 1] [:w 0 2] / [:r 0 1] [:w 0 3]
            G1b                | 0 | [:w 0 1] [:w 0 2] / [:r 0 1]
            future-read        | 0 | [:r 0 1] [:w 0 1]
            internal           | 0 | [:w 0 1] / [:r 0 nil] [:r 0 1]
            G-nonadjacent      | 4 | [:w 0 1] / [:w 1 1] / [:r 0 1] [:r 1 nil] / [:r 1 1] [:r 0 nil]
            no-write-order     | 0 | [:w 0 1] [:w 1 1] / [:w 0 2] [:w 1 2] / [:r 0 1] [:r 1 2]
            """)
    void anAnomalyHasItsNameAndItsShortestCycle(String name, int length, String transactions) throws IOException {
        Anomaly anomaly = gravest(transactions);
        assertThat(anomaly.name()).isEqualTo(name);
        assertThat(anomaly.cycle()).hasSize(length);
    }

    @Test
    void writesWithoutAnOrderAreShownWithTheTransactionsThatForbidIt() throws IOException {
        String needed = "[:w 0 1] [:w 1 1] / [:w 0 2] [:w 1 2] / [:r 0 1] [:r 1 2]";
        String bystanders = " / [:r 0 1] / [:r 1 2]".repeat(4);
        assertThat(gravest(needed + bystanders).operations())
                .extracting(Operation::called)
                .containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aLongProofThatWritesHaveNoOrderIsCutAndSaysSo() throws IOException {
        StringBuilder relay = new StringBuilder("[:w 0 1] [:w 1 1] / [:r 1 1] [:w 0 2] [:w 2 1]");
        for (int key = 2; key < 40; key++) {
            relay.append(" / [:r " + key + " 1] [:w " + (key + 1) + " 1]");
        }
        Anomaly anomaly = gravest(relay + " / [:r 40 1] [:r 0 1]");
        assertThat(anomaly.operations()).hasSize(26);
        assertThat(anomaly.explanation()).contains("not shown");
    }

    private static Anomaly gravest(String transactions) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String phase : transactions.split(";", -1)) {
            String[] concurrent = phase.split("/", -1);
            for (String type : List.of("invoke", "ok")) {
                for (int i = 0; i < concurrent.length; i++) {
                    text.append("{:process " + i + " :type :" + type + " :f :txn :value [" + concurrent[i] + "]}");
                }
            }
        }
        Interpretation read = Interpretation.builder(HistoryFile.load(new StringReader(text.toString())))
                .build();
        assertThat(read.judge(budget()).validity()).isEqualTo(Validity.INVALID);
        return anomalies(read.judge(budget()).decisive().problem()).get(0);
    }

    @Tag("seeds")
    @ParameterizedTest
    @ValueSource(strings = {"list-append", "rw-register"})
    void theDependenciesDecideAsBruteForceDoes(String model) {
        Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < HISTORIES; seed++) {
            outcomes.add(compare(GeneratedWorkloads.named(model), seed));
        }
        assertThat(outcomes).contains("valid", "G1b", "internal", "G-single", "G-single-realtime", "G1c-realtime");
    }

    private static <S> String compare(GeneratedWorkload<S> workload, long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        HistoryGenerator.Shape shape =
                new HistoryGenerator.Shape(2 + random.nextInt(3), 3 + random.nextInt(5), random.nextInt(3) * 0.15, 0);
        List<Operation> operations = withOneOtherRead(generate(workload, shape, seed), random);
        Problem<S> problem = new Problem<>(workload.model(), workload.model().initial(), operations);
        Optional<Verdict> found = new TransactionDecider().decide(problem, budget());
        if (found.isEmpty()) {
            return "a value was repeated";
        }
        assertThat(found.get())
                .as("seed %s: %s", seed, operations)
                .hasSameClassAs(new BruteForce().decide(problem, budget()));
        if (found.get() instanceof Verdict.Valid valid) {
            assertThat(problem.fault(valid.order())).as("seed %s", seed).isEmpty();
            return "valid";
        }
        return anomalies(problem).get(0).name();
    }

    static List<Anomaly> anomalies(Problem<?> problem) {
        List<Anomaly> found = new ArrayList<>();
        new TransactionDecider().decide(problem, budget(), List.of(), found::add);
        return found;
    }

    /** One read gets values that were written to its key at some time. */
    private static List<Operation> withOneOtherRead(List<Operation> operations, Random random) {
        List<Operation> changed = new ArrayList<>(operations);
        Collections.shuffle(changed, random);
        for (Operation o : changed) {
            List<MicroOperation> steps = MicroOperation.of(o);
            int at = random.nextInt(steps.size());
            MicroOperation read = steps.get(at);
            if (read.reads() && o.result() instanceof List<?> answered) {
                List<Object> values = new ArrayList<>(operations.stream()
                        .flatMap(other -> MicroOperation.of(other).stream())
                        .filter(step -> !step.reads() && step.key().equals(read.key()))
                        .map(MicroOperation::known)
                        .toList());
                if (random.nextInt(3) == 0) {
                    Collections.shuffle(values, random);
                }
                List<Object> some = values.subList(0, random.nextInt(values.size() + 1));
                Object value = read.value() instanceof List<?> ? some : some.isEmpty() ? 0L : some.get(some.size() - 1);
                List<Object> result = new ArrayList<>(answered);
                result.set(at, Arrays.asList("r", read.key(), value));
                Operation other =
                        new Operation(o.id(), o.process(), "txn", null, o.argument(), result, true, o.interval());
                return operations.stream()
                        .map(each -> each.id() == o.id() ? other : each)
                        .toList();
            }
        }
        return operations;
    }

    private static List<Operation> generate(GeneratedWorkload<?> workload, HistoryGenerator.Shape shape, long seed) {
        HistoryBuilder pairing = new HistoryBuilder(Notation.EDN);
        new HistoryGenerator<>(workload, shape, seed).run(pairing::accept);
        return pairing.finish().operations();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list-append", "rw-register"})
    void manyClientsAndLostAnswersNeedNoGeneralSearch(String model) {
        GeneratedWorkload<?> workload = GeneratedWorkloads.named(model);
        History history = History.of(generate(workload, new HistoryGenerator.Shape(10, 400, 0.1, 0), 1));
        Judgement judgement = Checker.standard().judge(workload.model(), history, budget());
        assertThat(judgement.validity()).isEqualTo(Validity.VALID);
        assertThat(judgement.engines()).containsExactly("dependencies");
    }
}
