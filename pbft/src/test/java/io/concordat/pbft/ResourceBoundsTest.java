package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica stays within its heap and keeps the reserve of its disk. */
@Tag("slow")
class ResourceBoundsTest {
    private static final int LARGE = 250_000;

    private final TestGroup group = new TestGroup(4);
    private long commands;

    private Bundle write(int bytes) {
        Bundle.Identity client =
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), Hash.ZERO.bytes());
        return Bundle.commands(client, ++commands, List.of(Bytes.wrap(new byte[bytes])), 0, 0, text -> Bytes.EMPTY);
    }

    private void proposeLarge(int batches) {
        for (int i = 0; i < batches; i++) {
            group.member(1).step(new Event.Proposed(i, TestMember.DATE, List.of(write(LARGE))));
            group.settle();
        }
    }

    private void smallHeap() {
        group.settle();
        for (TestMember member : group.all) {
            member.limits = Limits.DEFAULTS.with(Map.of("entryCacheBytes", 4 << 20, "pendingBytes", 4 << 20));
            member.start();
        }
        group.settle();
    }

    @Test
    void aGroupAmongManyKeepsFewProofsUntilASlowSnapshotNeedsMore() {
        TestMember backup = group.member(2);
        backup.protocol.resizeCache(64 << 10);
        backup.snapshotEvery = 4 * 64;
        backup.slotsPerSnapshot = 18 * 64;

        group.requests(23 * 64);
        assertThat(backup.marked()).isZero();

        group.requests(4 * 64);
        assertThat(backup.marked()).isEqualTo(8 * 64);
    }

    @Test
    void aGroupAmongManyForgetsOldBundlesOnceTheyAreExecuted() {
        group.requests(100);
        List<Batch> batches = group.member(1).applied;
        Bundle first = batches.get(1).bundles().get(0);
        DecidedBundles decided = new DecidedBundles();
        batches.forEach(decided::add);

        decided.trim(64 << 10);
        assertThat(decided.awaitsExecution(first)).isTrue();

        decided.applied(batches.size());
        decided.trim(64 << 10);
        assertThat(decided.inOrAfterSlot(first, 1)).isFalse();
        assertThat(decided.inOrAfterSlot(batches.get(90).bundles().get(0), 1)).isTrue();
    }

    @Test
    void anOldBatchOfTheWindowIsServedFromTheLog() {
        smallHeap();
        proposeLarge(6);
        // Until then the primary's copy may be on its way.
        group.pass(1_000);
        TestMember backup = group.member(2);
        Batch first = backup.applied.get(1);
        Hash digest = first.digest(TestSignatures.CONTEXT);
        Event fetch = new Event.Received(3, new Fetch(first.index(), digest));
        Protocol.Effects effects = new Protocol.Effects();
        backup.protocol.step(group.now, fetch, effects);
        assertThat(effects.list()).singleElement().isInstanceOf(Effect.ReadLog.class);

        backup.step(fetch);
        group.settle();
        assertThat(group.sent)
                .anyMatch(flight -> flight.to() == 3
                        && flight.message() instanceof Body body
                        && body.digest().equals(digest));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewPrimaryThatMissedReleasedBatchesBeginsItsView(boolean restart) {
        smallHeap();
        group.lose(flight -> flight.to() == 2);
        proposeLarge(6);
        group.member(1).crash();
        if (restart) {
            group.pass(20);
            for (int node = 3; node <= 4; node++) {
                group.member(node).skipsLoggedBodies = true;
                group.member(node).crash();
                group.member(node).start();
            }
        }
        group.loseNothing();
        group.all.forEach(member -> member.step(new Event.PeerUnreachable(1, true)));
        group.pass(1_500);
        group.propose(2, 1);
        group.pass(100);

        assertThat(group.member(2).view()).isEqualTo(1);
        assertThat(group.executed()).containsOnly(8L);
        assertThat(group.equal()).isTrue();
    }

    @Test
    void aReplicaWhoseStateMachineLagsStopsTakingBatchesAndCatchesUpLater() {
        smallHeap();
        TestMember slow = group.member(4);
        slow.machineBlocked = true;
        proposeLarge(30);
        group.pass(1_500);
        assertThat(slow.executed() * LARGE).isLessThan(slow.limits.pendingBytes());

        slow.machineBlocked = false;
        slow.step(new Event.Applied(slow.applied.size()));
        group.pass(3_000);
        assertThat(group.executed()).containsOnly(31L);
    }

    @Test
    void aBackupWithAFullDiskStopsStoringAndCatchesUpWhenThereIsRoom() {
        TestMember full = group.member(4);
        full.step(new Event.DiskSpace(true));
        proposeLarge(80);
        group.request(1);
        group.pass(3_000);
        assertThat(full.executed() * LARGE).isLessThan(17 << 20);
        assertThat(full.others).contains(new Effect.Intake(Effect.Proposals.NO_SPACE, 0));

        full.step(new Event.DiskSpace(false));
        group.pass(2_000);
        assertThat(group.executed()).containsOnly(82L);
        assertThat(full.others).contains(Effect.Intake.OPEN);
        assertThat(full.view()).isZero();
    }

    @Test
    void aPrimaryWithAFullDiskIsReplacedWhenAWriteWaits() {
        group.member(1).step(new Event.DiskSpace(true));
        Bundle write = write(10);
        group.all.forEach(member -> member.step(new Event.BundlePending(write)));
        group.pass(3_000);

        assertThat(group.member(2).view()).isEqualTo(1);
        assertThat(group.member(2).applied).anyMatch(batch -> !batch.bundles().isEmpty());
    }

    @Test
    void fullDisksEverywhereStopWritesWithoutViewChanges() {
        Bundle write = write(10);
        for (TestMember member : group.all) {
            member.step(new Event.BundlePending(write));
            member.step(new Event.DiskSpace(true));
            member.step(new Event.BundlePending(write));
        }
        group.pass(5_000);
        assertThat(group.executed()).containsOnly(1L);
        assertThat(group.all).allMatch(member -> member.view() == 0);

        group.requests(1);
        assertThat(group.executed()).as("a keep-alive").containsOnly(2L);
    }
}
