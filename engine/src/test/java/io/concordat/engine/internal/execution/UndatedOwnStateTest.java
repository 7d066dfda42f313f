package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Expiry;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.snapshot.MemoryStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Machines that no rollback covers. Each call first appends to their text, and then may read the date. */
class UndatedOwnStateTest {
    private final TestClient client = TestGroup.client("ann");
    private final TestClient other = TestGroup.client("bob");
    private final MemoryStore store = new MemoryStore();
    private final ExecutionTerms terms =
            OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN.withRevision(Revisions.NEWEST));
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
    private GroupMachine group;
    private long commands;

    private static class Structured implements StateMachine {
        String text = "";

        @Override
        public Bytes apply(Command command) {
            String word = command.bytes().toUtf8();
            text += word + " ";
            return Bytes.utf8(word.equals("date") ? command.date().toString() : text);
        }

        @Override
        public long nextDeadline() {
            return text.contains("set") && !text.contains("expired") ? 1 : Long.MAX_VALUE;
        }

        @Override
        public void expire(Expiry due) {
            text += "expired ";
            text += due.date().toEpochMilli() + " ";
        }

        @Override
        public void sessionEnded(Bytes session, Expiry at) {
            text += "ended ";
            text += at.date().toEpochMilli() + " ";
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(text);
        }

        @Override
        public Frozen freeze() {
            byte[] content = Bytes.utf8(text).toArray();
            return out -> out.write(content);
        }

        @Override
        public void restore(InputStream from) throws IOException {
            text = Bytes.wrap(from.readAllBytes()).toUtf8();
        }
    }

    private class Stored implements StateMachine {
        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public Bytes apply(Command command) {
            store.value = Bytes.concat(store.value, command.bytes());
            return Bytes.utf8(command.date().toString());
        }

        @Override
        public void sessionEnded(Bytes session, Expiry at) {
            store.value =
                    Bytes.concat(store.value, Bytes.utf8("ended " + at.date().toEpochMilli()));
        }

        @Override
        public Bytes query(Query query) {
            return store.value;
        }
    }

    private void begin(Supplier<StateMachine> machines) {
        StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, 1);
        group = GroupMachine.empty(terms, new MachineSource(machines, new MachineCalls("test"), false, checkpoints));
        group.apply(last);
        batch(1, client.open(1L << 50), other.open(1L << 50));
    }

    /** Each batch takes two seconds. */
    private List<BundleResult> batch(long date, Bundle... bundles) {
        Batch batch = Batch.of(last.index() + 1, last.index() * 2_000_000_000L, date, List.of(bundles));
        last = LogChain.append(last.hash(), 1, batch, TestGroup.CONTEXT);
        return group.apply(last).results();
    }

    private String run(long date, String command) {
        return TestGroup.describe(
                batch(date, client.commands(++commands, command)).get(0));
    }

    private String text() {
        return group.query(Bytes.EMPTY).toUtf8();
    }

    @Test
    void anOwnStructureGoesBackToItsStateBeforeTheRefusedCommand() {
        begin(Structured::new);

        assertThat(run(0, "one")).isEqualTo("one ");
        assertThat(run(0, "date")).isEqualTo("NO_DATE");
        assertThat(run(0, "two")).isEqualTo("one two ");
    }

    @Test
    void aStructureThatIsTooLargeToCopyIsNotCalled() {
        begin(() -> new Structured() {
            @Override
            public Frozen freeze() {
                return out -> {
                    while (true) {
                        out.write(new byte[1 << 16]);
                    }
                };
            }
        });

        assertThat(run(0, "date")).isEqualTo("NO_DATE");
        assertThat(run(7, "one")).isEqualTo("one ");
    }

    @Test
    void expireAndSessionEndedWaitForADateAcrossARestart() {
        begin(Structured::new);
        run(0, "set");
        batch(0, other.close());
        assertThat(text()).isEqualTo("set ");
        assertThat(group.isOpen(other.close().session())).isFalse();

        group = GroupMachine.continuing(group.freeze(), terms, new MachineSource(Structured::new));
        batch(7);
        batch(8);

        assertThat(text()).isEqualTo("set ended 7 expired 7 ");
    }

    @Test
    void aStoreWhoseWritesAreFinalIsNotCalledAndItsIdleGroupAsksForABatch() {
        begin(Stored::new);
        long idle = group.nextDeadline();

        assertThat(run(0, "one")).isEqualTo("NO_DATE");
        batch(0, other.close());
        assertThat(text()).isEmpty();
        assertThat(group.nextDeadline()).isEqualTo(group.effectiveNanos() + 1_000_000_000);

        batch(7);
        assertThat(text()).isEqualTo("ended 7");
        assertThat(group.nextDeadline()).isGreaterThanOrEqualTo(idle);
    }
}
