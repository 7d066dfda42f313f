package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.HistoryFile;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drain is a series of dequeues that ends at an empty queue. */
class DrainTest {
    private static final int HISTORIES = Integer.getInteger("concordat.fuzz", 12_000) / 20;

    private static Interpretation read(String log) throws IOException {
        return Interpretation.builder(HistoryFile.load(new StringReader(log)), "fifo-queue")
                .build();
    }

    private static SearchBudget budget() {
        return SearchBudget.of(TimeUnit.MINUTES.toNanos(1));
    }

    @ParameterizedTest
    @CsvSource({
        "VALID, :ok :drain [1 3], :ok :drain [2]",
        "VALID, :ok :drain [2], :info :drain nil",
        "VALID, :ok :drain [1 2 3], :ok :drain []",
        "INVALID, :ok :drain [3 1], :ok :drain [2]",
        "INVALID, :ok :drain [3 1], :info :drain nil",
        "INVALID, :ok :drain [1 2], :ok :drain []",
        "INVALID, :ok :drain [1 2], :fail :drain nil",
        "INVALID, :ok :drain [1 2 3], :ok :drain [3]",
        "INVALID, :ok :drain [1 2 3], :ok :drain [4]"
    })
    void twoDrainsShareTheElementsButEachKeepsTheirOrder(Validity verdict, String first, String second)
            throws IOException {
        String log = "123".replaceAll("[0-9]", "0 :invoke :enqueue $0\n0 :ok :enqueue $0\n")
                + "1 :invoke :drain nil\n2 :invoke :drain nil\n1 " + first + "\n2 " + second;
        assertThat(read(log).judge(budget()).validity()).isEqualTo(verdict);
    }

    @Tag("seeds")
    @Test
    void everyEngineDecidesAsBruteForceDoes() throws IOException {
        int valid = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            String log = run(random, 2 + random.nextInt(2), 3 + random.nextInt(3), random.nextInt(3) * 0.25);
            Interpretation read = read(log);
            valid += agree(Problem.split(read.model(), read.history()).get(0), log) ? 1 : 0;
        }
        assertThat(valid).isBetween(HISTORIES / 3, HISTORIES * 9 / 10);
    }

    private static <S> boolean agree(Problem<S> problem, String log) {
        Verdict expected = new BruteForce().decide(problem, budget());
        List<Verdict> found = new ArrayList<>(List.of(
                new FrontierSearch().decide(problem, budget()), new DepthFirstSearch().decide(problem, budget())));
        new QueueDecider().decide(problem, budget()).ifPresent(found::add);
        for (Verdict verdict : found) {
            assertThat(verdict).as(log).hasSameClassAs(expected);
            if (verdict instanceof Verdict.Valid order) {
                assertThat(problem.fault(order.order())).as(log).isEmpty();
            }
        }
        return expected instanceof Verdict.Valid;
    }

    @ParameterizedTest
    @CsvSource({"0, VALID", "0.02, INVALID"})
    void aLongQueueNeedsNoGeneralSearch(double faults, Validity verdict) throws IOException {
        for (int seed = 0; seed < 5; seed++) {
            Judgement judgement = read(run(new Random(seed), 8, 1_000, faults)).judge(budget());
            assertThat(judgement.validity()).isEqualTo(verdict);
            assertThat(judgement.engines()).containsExactly("queue-order");
        }
    }

    /** Clients enqueue more than they dequeue, then all drain. A fault puts an element at the wrong end, or twice. */
    private static String run(Random random, int clients, int operations, double faults) {
        StringBuilder log = new StringBuilder();
        Deque<Integer> queue = new ArrayDeque<>();
        List<Client> active = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            active.add(new Client(i, log));
        }
        int called = 0;
        while (!active.isEmpty()) {
            Client client = active.get(random.nextInt(active.size()));
            if (client.f.isEmpty()) {
                client.call(called >= operations ? "drain" : random.nextInt(4) == 0 ? "dequeue" : "enqueue", called++);
            } else if (!client.finished) {
                client.execute(queue, random.nextDouble() < faults, random.nextBoolean());
            } else {
                if (client.f.equals("drain")) {
                    active.remove(client);
                }
                client.answer(random.nextInt(Math.max(10, operations / 10)) == 0);
            }
        }
        return log.toString();
    }

    private static final class Client {
        private final int process;
        private final StringBuilder log;
        private final List<Integer> removed = new ArrayList<>();
        private String f = "";
        private int value;
        private boolean finished;

        Client(int process, StringBuilder log) {
            this.process = process;
            this.log = log;
        }

        void call(String name, int number) {
            f = name;
            value = number;
            finished = false;
            removed.clear();
            log.append(process + " :invoke :" + f + " " + (f.equals("enqueue") ? value : "nil") + "\n");
        }

        void execute(Deque<Integer> queue, boolean faulty, boolean twice) {
            finished = !f.equals("drain") || queue.isEmpty();
            if (f.equals("enqueue")) {
                if (faulty) {
                    queue.addFirst(value);
                }
                if (!faulty || twice) {
                    queue.addLast(value);
                }
            } else if (!queue.isEmpty()) {
                removed.add(queue.removeFirst());
            }
        }

        void answer(boolean lost) {
            Object result = f.equals("drain") ? removed : removed.isEmpty() ? "nil" : removed.get(0);
            log.append(process + (lost ? " :info :" : " :ok :") + f + " " + result + "\n");
            f = "";
        }
    }
}
