package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.node.internal.restore.MemberLogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member has taken snapshots of a damaged state, and has then repaired itself. */
@Tag("slow")
class RepairedMemberRecoveryTest {
    private static final Bytes DEPOSIT = Bytes.utf8("deposit");

    @TempDir
    Path home;

    @Test
    void goingBackAsFarAsPossibleDoesNotReviveTheDamage() throws Exception {
        Map<String, String> settings = Map.of("groups", "account", "snapshot.every-commands", "20");
        new ClusterInit(home, "raft", 3, List.of("127.0.0.1"), PortAllocator.freeRun(30), settings, false).write();
        Path repaired = home.resolve("node-1");
        long deposited;
        try (Node damaged = start(1, "1");
                Node second = start(2, "1000");
                Node third = start(3, "1000")) {
            eventually("all are ready", () -> damaged.ready() && second.ready() && third.ready());
            submitOthers(second, 19);
            second.group("account").submit(DEPOSIT).join().orThrow();
            submitOthers(second, 1);
            deposited = second.group("account").position();
            submitOthers(second, 1);
            eventually(
                    "it is repaired",
                    () -> Files.exists(repaired.resolve("data/snapshots/1/standing-repair")) && damaged.ready());
            // The file that ends the repair follows in the background.
            submitOthers(damaged, 2);
        }
        long earliest = MemberLogs.read(repaired, warning -> {}, logs -> logs.survey(
                        logs.require(MemberLogs.named(logs.configuration(), "account")))
                .states()
                .earliest());

        ClusterRecovery.of(repaired)
                .host("account", () -> new Account("1000"))
                .until("account", Math.max(deposited, earliest))
                .run();

        try (Node recovered = start(1, "1000")) {
            assertThat(recovered
                            .group("account")
                            .query(Bytes.EMPTY)
                            .join()
                            .orThrow()
                            .toUtf8())
                    .isEqualTo("1000");
        }
    }

    private static void submitOthers(Node node, int commands) {
        for (int i = 0; i < commands; i++) {
            node.group("account").submit(Bytes.EMPTY).join().orThrow();
        }
    }

    private Node start(int node, String amount) throws StartRefused {
        return Concordat.node(home.resolve("node-" + node))
                .set("client.timeout", "60s")
                .host("account", () -> new Account(amount))
                .start();
    }

    private static final class Account implements StateMachine {
        private final Bytes amount;
        private @Nullable KeyedState state;

        Account(String amount) {
            this.amount = Bytes.utf8(amount);
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().equals(DEPOSIT)) {
                Objects.requireNonNull(state).put(DEPOSIT, amount);
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Objects.requireNonNullElse(Objects.requireNonNull(state).get(DEPOSIT), Bytes.EMPTY);
        }
    }
}
