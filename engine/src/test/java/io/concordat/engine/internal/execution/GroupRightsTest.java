package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a restricted key can do in a group, whoever has put its bundles into the log. */
class GroupRightsTest {
    private static final String REFUSED = "WRONG_IDENTITY";
    private static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 1, 1);

    private final TestClient shop = new TestClient(CONTEXT, "shop");
    private final TestClient free = new TestClient(CONTEXT, "free");
    private final List<String> executed = new ArrayList<>();
    private GroupMachine group;

    /** Tells the session of shop of each command. */
    private class Plain implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            executed.add(command.bytes().toUtf8());
            command.emit(shop.session(), command.bytes());
            return Bytes.utf8("ok");
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Each message is its name. */
    private final class Naming extends Plain {
        @Override
        public Access accessOfCommand(Bytes command) {
            if (command.toUtf8().endsWith("!")) {
                throw new IllegalStateException("a mistake in the machine");
            }
            return Access.write(command);
        }

        @Override
        public Access accessOfQuery(Bytes query) {
            return Access.read(query);
        }

        @Override
        public Access accessOfEvent(Bytes event) {
            return Access.read(event);
        }
    }

    private void start(StateMachine machine, Right... rights) {
        startInCharterOf(0, machine, rights);
    }

    private void startInCharterOf(int owner, StateMachine machine, Right... rights) {
        Configuration configuration = Configuration.first(
                        new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, ""))),
                        List.of(
                                new EnrolledClient("shop", shop.key(), false),
                                new EnrolledClient("free", free.key(), true)),
                        List.of(
                                new GroupDefinition(0, "main", List.of(), List.of("1"), 0),
                                new GroupDefinition(1, "own", List.of(), List.of("1"), 0)),
                        Settings.NONE,
                        Revisions.NEWEST)
                .next()
                .withRights(shop.key(), List.of(rights))
                .charterOf(owner);
        group = GroupMachine.empty(
                OldEpochRules.terms(CONTEXT, Limits.DEFAULTS, EpochStart.of(configuration)), () -> machine);
        group.apply(LogChain.append(Hash.ZERO, 0, Batch.configuration(1, 0, 0, configuration.membership()), CONTEXT));
        batch(shop.open(1_000), free.open(1_000));
    }

    private GroupMachine.Applied batch(Bundle... bundles) {
        return group.apply(
                LogChain.append(Hash.ZERO, 0, Batch.of(group.appliedIndex() + 1, 0, 0, List.of(bundles)), CONTEXT));
    }

    private String run(Bundle bundle) {
        return TestGroup.describe(batch(bundle).results().get(0));
    }

    private List<String> readable(String... names) {
        return List.of(names).stream()
                .filter(name -> batch(shop.query(name)).results().get(0).error() == null)
                .toList();
    }

    private List<String> heard(String... names) {
        return batch(free.commands(1, names)).events().stream()
                .flatMap(each -> each.events().stream())
                .map(Bytes::toUtf8)
                .toList();
    }

    @Test
    void aCommandNeedsTheRightToWriteItsNameInThisGroup() {
        start(
                new Naming(),
                Right.write("own", "w/"),
                Right.read("own", "r/"),
                Right.write("main", "m/"),
                Right.write("*", "e/"));
        Bundle commands = shop.commands(1, "w/1", "r/1", "m/1", "e/1", "w", "w/!");
        String results = String.join(" ", "ok", REFUSED, REFUSED, "ok", REFUSED, REFUSED);
        assertThat(run(commands)).isEqualTo(results);
        assertThat(run(commands)).as("sent again").isEqualTo(results);
        assertThat(run(free.commands(1, "r/2"))).isEqualTo("ok");
        assertThat(executed).containsExactly("w/1", "e/1", "r/2");
    }

    @Test
    void aQueryInTheLogNeedsTheRightToRead() {
        start(new Naming(), Right.write("own", "w/"), Right.read("own", "r/"));
        assertThat(readable("w/1", "r/1", "r/", "r", "x", "")).containsExactly("w/1", "r/1", "r/");
        assertThat(group.refusalOfQuery(shop.key(), Bytes.fromHex("78ff")))
                .isEqualTo("this key has no right to read 'x%ff'");
    }

    @Test
    void aSessionGetsOnlyTheEventsThatItsKeyMayRead() {
        start(new Naming(), Right.read("own", "r/"));
        assertThat(heard("r/1", "x", "r/2")).containsExactly("r/1", "r/2");
    }

    @Test
    void aMachineThatTellsNoNamesNeedsARightToTheWholeGroup() {
        start(new Plain(), Right.write("own", "a"));
        assertThat(run(shop.commands(1, "a"))).isEqualTo(REFUSED);
        assertThat(readable("a")).isEmpty();
        assertThat(heard("a")).isEmpty();
        start(new Plain(), Right.read("own", ""));
        assertThat(run(shop.commands(1, "a"))).isEqualTo(REFUSED);
        assertThat(readable("a")).containsExactly("a");
        assertThat(heard("a")).containsExactly("a");
    }

    @Test
    void aKeyWithoutItsLastRightCanDoNothing() {
        start(new Naming());
        assertThat(run(shop.commands(1, "a"))).isEqualTo(REFUSED);
    }

    @Test
    void theSessionOfAKeyOutsideTheCharterGetsNothing() {
        startInCharterOf(1, new Naming(), Right.write("main", ""));

        assertThat(heard("a")).isEmpty();
        assertThat(run(shop.commands(1, "b"))).isEqualTo(REFUSED);
        assertThat(executed).containsExactly("a");
    }
}
