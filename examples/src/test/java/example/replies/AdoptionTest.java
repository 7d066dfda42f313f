package example.replies;

import static org.assertj.core.api.Assertions.assertThat;

import example.released.Payments;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateRequests;
import io.concordat.api.TypedStateMachine;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Old and new code run side by side, and the cluster compares the bytes of each write and each reply. */
@NullMarked
@Tag("slow")
@Timeout(180)
@SuppressWarnings({"NullAway.Init", "SameNameButDifferent"}) // open comes first, and the names are in the bytes
class AdoptionTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration RETENTION = Duration.ofDays(1);

    sealed interface Reply {}

    record Stamped(long index) implements Reply {}

    record Invalid() implements Reply {}

    private static final class Deployed extends TypedStateMachine<Deployed.Request, Reply> {
        static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);

        sealed interface Request {}

        record Stamp(String id) implements Request {}

        record Peek() implements Request {}

        private StateRequests<Request, Reply> ids;

        Deployed() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {
            ids = new StateRequests<>(state, "ids", this, RETENTION);
        }

        @Override
        protected Reply execute(Request command, Command context) {
            return command instanceof Stamp stamp
                    ? ids.once(stamp.id(), context, new Invalid(), () -> new Stamped(context.index()))
                    : new Invalid();
        }

        @Override
        protected Reply answer(Request query, Query context) {
            return new Stamped(0);
        }
    }

    private static final class Adopted extends RecordMachine<Adopted.Request> {
        static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);

        sealed interface Request {}

        record Stamp(String id) implements Request, Command.Returning<Reply> {}

        record Peek() implements Request, Query.Returning<Reply> {}

        Adopted(Codec.Pair<Request, ?> codec) {
            super(codec);
        }

        /** Ids also work without {@code forCommand}, at the price of a cast. */
        @Override
        protected void open(KeyedState state, Handlers on) {
            var ids = new StateRequests<>(state, "ids", this, RETENTION);
            on.command(Stamp.class, (stamp, context) ->
                    (Reply) ids.once(stamp.id(), context, new Invalid(), () -> new Stamped(context.index())));
            on.query(Peek.class, (peek, context) -> new Stamped(0));
        }

        @Override
        protected Object execute(Request command, Command context) {
            return command instanceof Query.Returning ? new Invalid() : super.execute(command, context);
        }
    }

    private static TestCluster sideBySide(List<Supplier<StateMachine>> machines) {
        return TestCluster.raft(machines.size())
                .hostPerMember("g", member -> machines.get(member - 1))
                .start();
    }

    @Test
    void aDeployedMachineKeepsItsBytesItsClientsAndItsFileOfFormats(@TempDir Path home) throws Exception {
        Path formats = home.resolve("formats");
        Supplier<StateMachine> withPair = () -> new Adopted(Adopted.CODEC);
        Supplier<StateMachine> withCalls = () -> new Adopted(RecordCodec.calls(Adopted.Request.class));
        try (TestCluster cluster = sideBySide(List.of(Deployed::new, withPair, withCalls))) {
            var oldClient = cluster.group("g", Deployed.CODEC).within(PATIENCE);
            Reply first = oldClient.submit(new Deployed.Stamp("a")).get();
            assertThat(oldClient.submit(new Deployed.Peek()).get()).isEqualTo(new Invalid());
            cluster.assertEqualStates();
            cluster.assertCompatibleRecords("g", formats);
            String recorded = Files.readString(formats);

            cluster.deploy(1, "g", List.of(withPair));

            var newClient = cluster.group("g", Adopted.CODEC).within(PATIENCE);
            assertThat(newClient.call(new Adopted.Stamp("a")).get())
                    .isInstanceOf(Stamped.class)
                    .isEqualTo(first);
            assertThat(oldClient.query(new Deployed.Peek()).get()).isEqualTo(new Stamped(0));
            cluster.assertCompatibleRecords("g", formats);
            assertThat(formats).hasContent(recorded);
        }
    }

    @Test
    void theExampleBooksTransfersWithTheBytesOfTheReleasedPayments() throws Exception {
        try (TestCluster cluster = sideBySide(List.of(Payments::new, example.Payments::new))) {
            var payments = cluster.group("g", Payments.CODEC).within(PATIENCE);
            // Some are declined, some are repeats, and some reuse an id.
            var transfers = IntStream.range(0, 200)
                    .mapToObj(i -> new Payments.Request.Transfer(
                            "t" + i % 50, i % 3 == 0 ? Payments.WORLD : "a" + i % 2, "a" + i % 5, 10, ""))
                    .toList();

            assertThat(payments.submitAll(transfers)).isEqualTo(200);
            cluster.assertEqualStates();
        }
    }
}
