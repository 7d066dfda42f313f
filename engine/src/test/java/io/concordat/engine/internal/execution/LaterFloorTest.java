package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.state.MerkleState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The floor reaches the machines of a program that come to a restored cluster later. */
class LaterFloorTest {
    private static final Configuration NEVER_RESTORED = Configuration.first(
            new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, ""))),
            List.of(),
            List.of(new GroupDefinition(1, "ids", List.of(), List.of("1"), 0)),
            Settings.NONE,
            Revisions.NEWEST);

    private final List<String> calls = new ArrayList<>();

    private record Noting(String version, List<String> calls) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public void restored(long floor) {
            calls.add(version + " is new: " + floor);
        }

        @Override
        public void restoredBefore(long floor, String earlierVersion) {
            calls.add(version + " follows " + earlierVersion + ": " + floor);
        }
    }

    /** A new group that runs one epoch in each of {@code versions}. */
    private void run(Configuration first, String... versions) throws MalformedException {
        MerkleState state = new MerkleState();
        Configuration present = first;
        for (String version : versions) {
            GroupContext context = new GroupContext(Bytes.wrap(new byte[16]), 1, present.epoch());
            GroupMachine group = new GroupMachine(
                    OldEpochRules.terms(context, Limits.DEFAULTS, EpochStart.of(present)),
                    () -> new Noting(version, calls),
                    state);
            Batch beginning = Batch.configuration(group.appliedIndex() + 1, 0, 0, present.membership());
            group.apply(LogChain.append(Hash.ZERO, 0, beginning, context));
            present = present.next();
            state = new MerkleState(group.keyed());
            new EpochEnd(present, new TreeMap<>(), version).write(state);
        }
    }

    @Test
    void aNewGroupIsRestoredOnceAndEachNewVersionIsToldOfTheFloor() throws MalformedException {
        run(RestoreFloor.keptIn(NEVER_RESTORED.next(), 77), "1", "1", "2", "2");
        assertThat(calls).containsExactly("1 is new: 77", "2 follows 1: 77");
    }

    @Test
    void aClusterThatWasNeverRestoredGivesNoFloor() throws MalformedException {
        run(NEVER_RESTORED, "1", "2");
        assertThat(calls).isEmpty();
    }
}
