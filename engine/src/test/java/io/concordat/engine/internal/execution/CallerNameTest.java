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
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.ExecutionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallerNameTest {
    private static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 0, 0);

    private final TestClient client = new TestClient(CONTEXT, "caller");

    private Configuration enrolledAs(String name, int revision) {
        return Configuration.first(
                new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, ""))),
                List.of(new EnrolledClient(name, client.key(), false)),
                List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
                Settings.NONE,
                revision);
    }

    private Optional<String> seen(Configuration configuration) {
        List<Optional<String>> names = new ArrayList<>();
        GroupMachine group = GroupMachine.empty(
                OldEpochRules.terms(CONTEXT, Limits.DEFAULTS, EpochStart.of(configuration)), () -> new StateMachine() {
                    @Override
                    public Bytes apply(Command command) {
                        names.add(command.clientName());
                        return Bytes.EMPTY;
                    }

                    @Override
                    public Bytes query(Query query) {
                        return Bytes.EMPTY;
                    }
                });
        group.apply(LogChain.append(Hash.ZERO, 0, Batch.configuration(1, 0, 0, configuration.membership()), CONTEXT));
        group.apply(LogChain.append(
                Hash.ZERO, 0, Batch.of(2, 0, 0, List.of(client.open(1_000), client.commands(1, "x"))), CONTEXT));
        return names.get(0);
    }

    @Test
    void aMachineSeesTheEnrolledNameFromRevisionSevenOn() {
        assertThat(seen(enrolledAs("shop", 7))).contains("shop");
        assertThat(seen(enrolledAs("shop", 6))).isEmpty();
    }

    @Test
    void aKeyWithoutALastingNameHasNoIdentity() {
        assertThat(List.of("", "joined node-1", "promote node-1"))
                .allSatisfy(name -> assertThat(seen(enrolledAs(name, 7))).isEmpty());
    }

    @Test
    void anEditedNameChangesTheRulesOfALogOnlyWhereItCanChangeAResult() {
        assertThat(rules("shop", 7)).isNotEqualTo(rules("other", 7));
        assertThat(rules("shop", 6)).isEqualTo(rules("other", 6));
    }

    private ExecutionRules rules(String name, int revision) {
        return ExecutionRules.of(Limits.DEFAULTS, EpochStart.of(enrolledAs(name, revision)), "1");
    }
}
