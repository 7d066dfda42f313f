package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the simulator cannot show of a member that executes missed epochs: real threads, and missing code. */
@Tag("slow")
class MissedEpochsOnDiskTest {
    private static final String GROUP = "blocks";
    private static final int LEARNER = 2;
    private static final Bytes FILL = Bytes.utf8("fill");
    private static final Bytes MARKED = Bytes.utf8("marked");

    private final Semaphore blocked = new Semaphore(0);
    private final Semaphore interrupted = new Semaphore(0);

    private static final class Blocks implements StateMachine {
        private final String version;
        private final Runnable whenMarked;
        private KeyedState state;

        Blocks(String version, Runnable whenMarked) {
            this.version = version;
            this.whenMarked = whenMarked;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().equals(MARKED)) {
                whenMarked.run();
            }
            for (int i = 0; i < 17 && command.bytes().equals(FILL); i++) {
                state.put(Bytes.utf8("block " + i), Bytes.wrap(new byte[1 << 20]));
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** An upgrade needs every voter, so a learner misses it. The entries wait 30 s for its first return. */
    @Test
    void neitherABlockedNorAFailingNorAMissingMachineHoldsTheMember() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1)
                .host("administration", () -> new Blocks("1", () -> {}))
                .host(GROUP, version("1", () -> {}))
                .start()) {

            cluster.group(GROUP).submit(FILL).get().orThrow();
            cluster.addLearner();
            await(
                    cluster,
                    node -> node.ready()
                            && node.status(GROUP).appliedIndex()
                                    >= cluster.node(1).status(GROUP).appliedIndex());
            cluster.deploy(GROUP, versions(() -> {}));
            // No transfer ends at this rate, so its reason stays visible.
            cluster.set("snapshot.transfer-rate", "64KiB");
            cluster.assertEqualStates();
            cluster.stop(LEARNER);
            cluster.group(GROUP).submit(MARKED).get().orThrow();
            cluster.upgrade();
            cluster.set("snapshot.write-rate", "100MiB");

            cluster.deploy(LEARNER, GROUP, versions(this::block));
            await(blocked);
            cluster.stop(LEARNER);
            await(interrupted);

            cluster.deploy(LEARNER, GROUP, versions(() -> {
                throw new StackOverflowError();
            }));
            awaitRemark(cluster, "StackOverflowError");

            cluster.deploy(LEARNER, GROUP, List.of(version("2", () -> {})));
            awaitRemark(cluster, "is needed in version");

            cluster.deploy(LEARNER, GROUP, versions(this::block));
            await(blocked);
            cluster.removeGroups(List.of(GROUP));
            await(interrupted);
        }
    }

    private static List<Supplier<StateMachine>> versions(Runnable whenMarked) {
        return List.of(version("1", whenMarked), version("2", whenMarked));
    }

    private static Supplier<StateMachine> version(String name, Runnable whenMarked) {
        return Concordat.onDisk(() -> new Blocks(name, whenMarked));
    }

    private void block() {
        blocked.release();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.release();
        }
    }

    private static void await(Semaphore event) throws InterruptedException {
        assertThat(event.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    private static void awaitRemark(TestCluster cluster, String text) {
        await(cluster, node -> node.conditions().toString().contains(text));
    }

    private static void await(TestCluster cluster, Predicate<Node> ofLearner) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!ofLearner.test(cluster.node(LEARNER))) {
            assertThat(deadline - System.nanoTime())
                    .as("%s", cluster.node(LEARNER).conditions())
                    .isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }
}
