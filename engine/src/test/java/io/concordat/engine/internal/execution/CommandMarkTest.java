package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.BundleResult.Origin;
import io.concordat.engine.internal.legacy.OldEpochRules;
import org.junit.jupiter.api.Test;

/** How a retry is told from another command under the same number. */
class CommandMarkTest {
    // They have the same length and the same CRC32C.
    private static final String COMMAND = "edknxurb";
    private static final String TWIN = "vrsvxkqp";

    private final TestGroup entries = new TestGroup();
    private final TestClient client = TestGroup.client("a");
    private GroupMachine machine = entries.machine;

    @Test
    void X10_inRevisionFourAChecksumTellsARetryFromAnotherCommand() {
        openIn(4);
        run(client.commands(1, COMMAND));

        assertThat(run(client.commands(1, COMMAND))).isEqualTo("#0");
        assertThat(run(client.commands(1, "edknxurc"))).isEqualTo("NUMBER_REUSED");
        assertThat(run(client.commands(1, TWIN)))
                .as("its own client's reply, and no execution")
                .isEqualTo("#0");
    }

    @Test
    void X20_revisionThreeStillHashesAndItsRepliesOutlastTheUpgrade() {
        openIn(3);
        run(client.commands(1, COMMAND));
        assertThat(run(client.commands(1, TWIN))).isEqualTo("NUMBER_REUSED");

        enter(4);
        assertThat(run(client.commands(1, COMMAND))).isEqualTo("#0");
        assertThat(run(client.commands(1, TWIN))).isEqualTo("NUMBER_REUSED");
    }

    @Test
    void fromRevisionFiveCommandsWithOneCrcAreToldApartAndOlderRepliesStay() {
        openIn(3);
        run(client.commands(1, "first"));
        enter(4);
        run(client.commands(2, "second"));
        enter(5);
        run(client.commands(3, COMMAND));

        assertThat(run(client.commands(3, TWIN))).isEqualTo("NUMBER_REUSED");
        assertThat(run(client.commands(1, "first"))).isEqualTo("#0");
        assertThat(run(client.commands(2, "second"))).isEqualTo("#1");
        assertThat(run(client.commands(3, COMMAND))).isEqualTo("#2");
    }

    @Test
    void X21_receiptsNameOnlyTheBundleFromWhichACommandWasExecuted() {
        openIn(4);
        Bundle executed = client.commands(1, COMMAND);
        Bundle twin = client.commands(1, TWIN);
        Bundle longer = client.commands(1, TWIN, "next");

        assertThat(machine.apply(entries.entry(1, executed, twin, longer)).results())
                .extracting(BundleResult::origin)
                .containsExactly(
                        new Origin(executed.digest(), 1), new Origin(twin.digest(), 2), new Origin(longer.digest(), 2));
    }

    @Test
    void X22_inALaterEpochOnlyTheExecutedBundleGetsAReceiptAgain() {
        openIn(4);
        ExecutedRuns runs = new ExecutedRuns(new RecentEntries());
        Bundle executed = client.commands(1, COMMAND);
        runs.executed(resultOf(executed), 10);
        runs.epochEnded();
        runs.epochEnded();

        runs.executed(resultOf(client.commands(1, TWIN)), 20);
        assertThat(runs.with(client.session(), 1)).isNull();

        runs.executed(resultOf(executed), 21);
        runs.executed(resultOf(executed), 22);
        assertThat(runs.with(client.session(), 1))
                .isEqualTo(new ExecutedRuns.Run(client.session(), 1, 2, 21, executed.digest()));
    }

    private void openIn(int revision) {
        enter(revision);
        machine.apply(entries.entry(1, client.open(1_000_000)));
    }

    private void enter(int revision) {
        EpochStart settings = EpochStart.PLAIN.withRevision(revision);
        machine = GroupMachine.continuing(
                machine.freeze(),
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings),
                new MachineSource(Journal::new));
    }

    private String run(Bundle bundle) {
        return TestGroup.describe(resultOf(bundle));
    }

    private BundleResult resultOf(Bundle bundle) {
        return machine.apply(entries.entry(1, bundle)).results().get(0);
    }
}
