package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.Requests;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationResult;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store under crashes, power cuts, partitions and snapshots: replies, ranges and watchers against a reference. */
@Tag("seeds")
class SimulatedStoreTest {
    private static final int SEEDS = Boolean.getBoolean("concordat.nightly") ? 200 : 3;

    /** One seed. */
    private static final class Run implements Workload.Model {
        final ReferenceStore reference = new ReferenceStore();
        final List<StoreView> samples = new ArrayList<>();
        final Random random;
        final List<WatchingClient> clients;

        Run(long seed) {
            random = new Random(seed);
            clients = List.of(new WatchingClient(random), new WatchingClient(random));
        }

        StateMachine machine() {
            return new EtcdStore(ThirdRevisionRules::orPresent).publishTo(view -> {
                clients.forEach(client -> client.offer(view));
                if (random.nextInt(50) == 0) {
                    samples.add(view);
                }
            });
        }

        Bytes command(long seed) {
            Random choices = new Random(seed);
            RandomRequests requests = new RandomRequests(choices, reference.revision());
            StoreCommand.Builder command = StoreCommand.newBuilder();
            switch (choices.nextInt(20)) {
                case 0 -> command.setCompact(requests.revision());
                case 1, 2 ->
                    command.setGrant(LeaseGrantRequest.newBuilder()
                            .setID(requests.lease())
                            .setTTL(choices.nextInt(4)));
                case 3 -> command.setRenew(choices.nextInt(5) == 0 ? requests.lease() : 1);
                case 4 -> command.setRevoke(choices.nextInt(5) == 0 ? requests.lease() : 2);
                case 5, 6, 7, 8, 9, 10 -> command.setPut(requests.put());
                default -> command.setTxn(requests.txn(2));
            }
            try {
                Requests.check(command.getTxn());
                if (command.hasPut()) {
                    Requests.check(command.getPut());
                }
                return Protobuf.encode(command);
            } catch (EtcdException refusedByTheFront) {
                return command(choices.nextLong());
            }
        }

        @Override
        public Bytes reply(long position, Bytes command, Bytes replied) {
            throw new AssertionError("leases need the time");
        }

        @Override
        public Bytes replyAt(long position, Bytes command, Bytes replied, long clusterNanos) {
            try {
                StoreReply expected = reference.execute(Protobuf.decode(StoreCommand.parser(), command), clusterNanos);
                return Protobuf.encode(expected.toBuilder()
                        .setIndex(Protobuf.decode(StoreReply.parser(), replied).getIndex()));
            } catch (MalformedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public Bytes answer(long position, Bytes query, Bytes answered) {
            return answered;
        }

        @Override
        public void timerRan(long clusterNanos) {
            reference.expire(clusterNanos);
        }

        /** A view must keep its content while its machine goes on, at each revision that is not compacted. */
        void verifySamples() {
            ByteString zero = Texts.bytes("\0");
            for (StoreView view : samples) {
                for (long revision = Math.max(1, view.figures().compacted()); revision <= view.revision(); revision++) {
                    RangeRequest all = RangeRequest.newBuilder()
                            .setKey(zero)
                            .setRangeEnd(zero)
                            .setRevision(revision)
                            .build();
                    assertThat(view.range(all).getKvsList()).isEqualTo(reference.keysAt(revision, zero, zero));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void repliesRangesAndWatchersAgreeWithTheReferenceUnderAllFaults(String protocol) {
        Simulation cluster = protocol.equals("raft")
                ? Simulation.of(new RaftFactory())
                : Simulation.of(new PbftFactory()).nodes(4);
        int events = 0;
        int overtaken = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            Workload workload = new Workload(
                    run::machine, random -> run.command(random.nextLong()), random -> Bytes.EMPTY, () -> run);
            SimulationResult result =
                    cluster.workload(workload).time(Duration.ofSeconds(6)).run(seed);
            assertThat(result.violations()).as("seed %d", seed).isEmpty();
            run.verifySamples();
            for (WatchingClient client : run.clients) {
                List<Integer> seen = client.verify(run.reference);
                events += seen.get(0);
                overtaken += seen.get(1);
            }
        }
        assertThat(events).isGreaterThan(100);
        assertThat(overtaken).isPositive();
    }
}
