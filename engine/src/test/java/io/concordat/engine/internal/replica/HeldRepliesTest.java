package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.order.intake.Backpressure;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.intake.QueryCaller;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Replies that leave together, of a plain machine without readers. */
class HeldRepliesTest {
    private final StepStage stage = new StepStage();
    private final List<String> sent = new ArrayList<>();
    private final List<Long> sentAtMillis = new ArrayList<>();

    /** The best case for a reused array: this connection copies a frame at once. */
    private final FakeClient client = new FakeClient(ContractNode.CLIENT) {
        @Override
        public void send(Frame frame) {
            sent.add(frame.joinedPayload().toUtf8());
            sentAtMillis.add(stage.clock().monotonicNanos() / 1_000_000);
        }
    };

    @Test
    void aReplyWaitsForAtMostOneSlowQuery() throws Exception {
        askInOneRound(
                query -> {
                    if (query.toUtf8().equals("slow")) {
                        stage.advance(Duration.ofSeconds(2));
                    }
                    return query;
                },
                "quick",
                "slow",
                "slow");
        assertThat(sent).containsExactly("quick", "slow", "slow");
        assertThat(sentAtMillis).containsExactly(2_000L, 2_000L, 4_000L);
    }

    @Test
    void aReplyIsNotOverwrittenByTheNextQuery() throws Exception {
        byte[] scratch = new byte[3];
        askInOneRound(
                query -> {
                    query.copyTo(scratch, 0);
                    return Bytes.wrap(scratch, 0, query.length());
                },
                "one",
                "two");
        assertThat(sent).containsExactly("one", "two");
    }

    private void askInOneRound(Function<Bytes, Bytes> answers, String... queries) throws Exception {
        StateMachine machine = new StateMachine() {
            @Override
            public void open(KeyedState state) {}

            @Override
            public Bytes apply(Command command) {
                return Bytes.EMPTY;
            }

            @Override
            public Bytes query(Query query) {
                return answers.apply(query.bytes());
            }
        };
        Applier applier = new OpenedParts(new HostSetup(
                        1,
                        ContractNode.CLUSTER,
                        ContractNode.GENESIS,
                        false,
                        EpochStart.PLAIN,
                        Limits.DEFAULTS,
                        new ScriptedProtocol.Factory(""),
                        List.of(new HostSetup.HostedGroup(0, "main", () -> machine)),
                        new InMemoryDisk(),
                        null,
                        stage,
                        null,
                        new Ed25519Verifier(),
                        new PlainFacts()))
                .applier(new Routes(Limits.DEFAULTS), new FastCommandTest.Unheard());
        applier.apply(List.of(LogChain.genesis(ContractNode.MAIN, ContractNode.GENESIS)));
        stage.settle();
        Backpressure shares = new Backpressure(Limits.DEFAULTS, new Budget(1 << 20), new GroupCounters());
        QueryCaller caller = new QueryCaller(client, shares.enter(client.clientKey()));
        long far = Duration.ofMinutes(1).toNanos();
        List<PendingReads.Read> round = new ArrayList<>();
        for (String query : queries) {
            round.add(new PendingReads.Read(caller, round.size() + 1, Bytes.EMPTY, Bytes.utf8(query), far, far));
        }
        applier.read(0, round);
        stage.settle();
    }
}
