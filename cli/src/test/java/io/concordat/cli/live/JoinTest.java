package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.cli.Ran;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.node.JoinToken;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.storage.internal.files.Volume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one grows by tokens. */
@Tag("slow")
class JoinTest {
    @TempDir
    Path home;

    private TestCluster cluster;
    private String add;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(home.resolve("c"), 1);
        add = "member add --host 127.0.0.1 --base-port " + PortAllocator.freeRun(10);
        cluster.json("counter add x 3 --timeout 30s").exits(0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String token(String options) {
        return (String) cluster.json(add + options).exits(0).object().get("token");
    }

    private static Ran join(String token, Path directory) {
        return Ran.json("join", token, directory.toString(), "--no-start");
    }

    private List<String> roles() {
        return cluster.json("member ls").exits(0).objects().stream()
                .map(row -> row.get("node") + " " + row.get("role"))
                .toList();
    }

    @Test
    void aTokenWorksOnceAndItsNodePromotesItself() throws Exception {
        String token = token(" --promote");
        assertThat(join(token, cluster.home(2)).exits(0).object()).containsEntry("node", 2L);
        assertThat(roles()).containsExactly("1 voter", "2 learner");

        assertThat((String) join(token, home.resolve("again")).exits(8).error().get("message"))
                .contains("used already");
        assertThat(home.resolve("again")).doesNotExist();

        cluster.start(2);
        eventually("the cluster has changed", () -> roles().equals(List.of("1 voter", "2 voter")));
        cluster.json("leader transfer 2 --timeout 30s").exits(0);
        cluster.json("member remove 1").exits(0);
        cluster.stop(1);
        assertThat(cluster.json("counter add x --timeout 30s").exits(0).object())
                .containsEntry("value", 4L);
        assertThat(cluster.json("status").exits(0).object()).containsEntry("node", 2L);
        assertThat(cluster.json("snapshot save --all").exits(0).object()).containsEntry("node", 2L);
        assertThat(cluster.json("client ls").objects())
                .anyMatch(row -> row.get("name").equals("joined node-2"));
    }

    @Test
    void aNameStandsForTheMemberInCommandsAndPassesToItsReplacement() throws Exception {
        join(token(" --name b"), cluster.home(2)).exits(0);
        cluster.start(2);
        assertThat(cluster.json("member promote b --timeout 30s").exits(0).object())
                .containsEntry("node", 2L)
                .containsEntry("name", "b");
        assertThat(cluster.json("leader transfer b --timeout 30s").exits(0).object())
                .containsEntry("name", "b");
        assertThat(cluster.json("status --timeout 30s").exits(0).objects().get(1))
                .containsEntry("name", "b");
        assertThat(cluster.json("counter get x --from b --timeout 30s").exits(0).object())
                .containsEntry("value", 3L);
        String third = "member add --host 127.0.0.1 --base-port " + PortAllocator.freeRun(10);
        Map.of(
                        "member remove c",
                        "one of [1, 2 (b)]",
                        "member replace b",
                        "and it runs",
                        add,
                        "node 2 (b) has the address",
                        third + " --name b",
                        "node 2 (b) has the name",
                        third + " --name 7",
                        "must not be a number")
                .forEach((command, reason) ->
                        assertThat(cluster.json(command).exits(2).err()).contains(reason));

        join((String) cluster.json(third).exits(0).object().get("token"), cluster.home(3))
                .exits(0);
        cluster.start(3);
        for (int repeated = 0; repeated < 2; repeated++) {
            assertThat(cluster.json("member replace b --with 3 --timeout 30s")
                            .exits(0)
                            .object())
                    .containsEntry("node", 2L);
        }
        assertThat(cluster.json("cluster ps").objects().get(2))
                .containsEntry("node", 3L)
                .containsEntry("name", "b");

        Files.copy(cluster.directory().resolve("admin.toml"), cluster.home(1).resolve("admin.toml"));
        assertThat(Ran.json(
                                "member",
                                "remove",
                                "1",
                                "--cluster",
                                cluster.home(1).toString())
                        .exits(2)
                        .err())
                .contains("the only administrator's key");
        String key = ClientFile.read(cluster.home(1).resolve("client.toml"))
                .key()
                .publicKey()
                .toHex();
        cluster.json("member remove 1 --timeout 30s").exits(0);
        assertThat(cluster.json("client ls").exits(0).out()).doesNotContain(key);
        cluster.json("client revoke " + key).exits(0);
    }

    @Test
    void snapshotsOfAllMembersFreeTheLogOfAReadReplicaOrNameIt() throws Exception {
        join(token(""), cluster.home(2)).exits(0);
        cluster.json("counter add x").exits(0);
        Ran without = cluster.json("snapshot save --all").exits(0);
        assertThat(without.object()).containsEntry("node", 1L);
        assertThat(without.err()).contains("node 2, a read replica");

        cluster.start(2);
        cluster.json("counter get x --from 2").exits(0);
        cluster.json("counter add erased").exits(0);
        cluster.json("counter delete erased").exits(0);
        for (String counter : List.of("first", "second")) {
            cluster.json("counter add " + counter).exits(0);
            assertThat(cluster.json("snapshot save --all").exits(0).objects())
                    .extracting(row -> row.get("node"))
                    .containsExactly(1L, 2L);
        }
        cluster.stop(2);
        assertThat(Ran.json("inspect", "log", cluster.home(2).toString())
                        .exits(0)
                        .out())
                .contains("second")
                .doesNotContain("erased");

        // The voter keeps its log for a while, for the replica that has just left.
        Ran last = null;
        for (String command : List.of("counter add late", "counter delete late", "counter add third")) {
            cluster.json(command).exits(0);
            last = cluster.json("snapshot save --all").exits(0);
        }
        cluster.stop(1);
        String log =
                Ran.json("inspect", "log", cluster.home(1).toString()).exits(0).out();
        assertThat(last.err().contains("node 1 keeps older entries of group main"))
                .as("a warning, in %s", last.err())
                .isEqualTo(log.contains("name\":\"late"));
    }

    @Test
    void anExpiredTokenIsRefusedAndAnotherOneTakesItsPlace() {
        String expired = token(" --ttl 1s");
        eventually("the cluster has changed", () -> Instant.now()
                .isAfter(JoinToken.parse(expired).expires()));
        assertThat((String) join(expired, cluster.home(2)).exits(8).error().get("message"))
                .contains("has expired");

        String withdrawn = token("");
        assertThat(roles()).containsExactly("1 voter", "2 learner");
        cluster.json("member remove 2").exits(0);
        assertThat((String) join(withdrawn, cluster.home(2)).exits(8).error().get("message"))
                .contains("withdrawn");
    }

    @Test
    void wrongInputDoesNotUseTheTokenUp() throws Exception {
        String token = token("");
        int middle = token.length() / 2;
        String changed =
                token.substring(0, middle) + (token.charAt(middle) == 'A' ? 'B' : 'A') + token.substring(middle + 1);
        for (String wrong :
                List.of("nonsense", changed, token.substring(0, token.length() - 2), token + "AAAA", token + "!")) {
            Map<String, Object> error = join(wrong, cluster.home(2)).exits(2).error();
            assertThat((String) error.get("message")).contains("join token").hasSizeLessThan(200);
        }
        String key = Files.readString(cluster.home(1).resolve("node.key"));
        join(token, cluster.home(1)).exits(2);
        assertThat(cluster.home(1).resolve("node.key")).hasContent(key);
        Ran.json("join", token, cluster.home(2).toString(), "--set", "jvm.heap=64MiB")
                .exits(2);
        assertThat(cluster.home(2)).doesNotExist();

        join(token, cluster.home(2)).exits(0);
    }

    @Test
    void aJoinThatWasKilledAfterItsChangeIsRepeated() throws Exception {
        String token = token("");
        join(token, home.resolve("whole")).exits(0);
        Path begun = Files.createDirectory(cluster.home(2));
        Files.createFile(begun.resolve("joining"));
        for (String file : List.of("node.key", "client.toml")) {
            Files.move(home.resolve("whole").resolve(file), begun.resolve(file));
        }

        Path obstacle = Files.createDirectory(begun.resolve("node.toml.part"));
        assertThat(join(token, begun).exits(1).err()).contains("node.toml.part", "join again with the same token");
        Files.delete(obstacle);
        join(token, begun).exits(0);
        cluster.start(2);
        cluster.json("member promote 2").exits(0);
    }

    @Test
    @Tag("root")
    void rootJoinsForTheOwnerOfADirectoryWithEmptyVolumes() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change owners");
        Path directory = home.resolve("service");
        Files.createDirectories(directory.resolve("data/history"));
        Files.setAttribute(directory, "unix:uid", 54_321);

        join(token(""), directory).exits(0);

        for (Path file : Volume.walk(directory)) {
            assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(54_321);
        }
    }

    @Test
    void anInterruptedClientAddContinuesWithItsKeyUnlessThatWasRevoked() throws Exception {
        Path mark = cluster.directory().resolve("clients/shop/enrolling");
        String attempt = cluster.facts().id().toHex() + " shop 0";
        Object key =
                cluster.json("client add --name shop --all").exits(0).object().get("key");
        assertThat(mark).doesNotExist();

        Files.writeString(mark, attempt);
        cluster.json("client add --name shop --role admin").exits(2);
        assertThat(cluster.json("client add --name shop --all").exits(0).object())
                .containsEntry("key", key);

        Files.writeString(mark, attempt);
        cluster.json("client revoke shop").exits(0);
        assertThat(cluster.json("client add --name shop --all").exits(0).object())
                .doesNotContainEntry("key", key);
    }

    @Test
    void theKeyOfANodeThatMayPromoteItselfChangesNothingElse() {
        join(token(" --promote"), cluster.home(2)).exits(0);
        try (ConcordatAdmin invited = ConcordatAdmin.connect(cluster.home(2).resolve("client.toml"))) {
            assertThatThrownBy(() -> invited.addClient("mine", true))
                    .isInstanceOfSatisfying(
                            ClientException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.WRONG_IDENTITY))
                    .hasMessageContaining("may only promote node 2");
        }
    }
}
