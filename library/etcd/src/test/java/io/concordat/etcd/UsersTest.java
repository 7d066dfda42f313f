package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.error.StartRefused;
import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles at the port of one store. Hashes are slow, so the tests share the store and a user. */
@Tag("slow")
class UsersTest {
    private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";
    private static final String NO_USER = "INVALID_ARGUMENT etcdserver: user name is empty";
    private static final String BAD_TOKEN = "UNAUTHENTICATED etcdserver: invalid auth token";
    private static final String LOG_IN_AGAIN =
            "UNAVAILABLE concordat: the login of this call is outdated; log in and call again";
    private static final String WRONG_PASSWORD =
            "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password";

    private static EtcdServer server;
    private static UserClient root;
    private static UserClient other;

    @BeforeAll
    static void start() throws StartRefused {
        server = EtcdServer.start(null, Map.of());
        root = new UserClient(server.port());
        other = new UserClient(server.port());
        enable(root);
        ok(root, "UserAdd", "name: 'user' password: 'pw'");
        ok(root, "RoleAdd", "name: 'own'");
    }

    @AfterAll
    static void stop() {
        root.close();
        other.close();
        server.close();
    }

    /** Adds root with the password "secret", enables authentication and logs in. */
    static void enable(UserClient client) {
        ok(client, "UserAdd", "name: 'root' password: 'secret'");
        ok(client, "UserGrantRole", "user: 'root' role: 'root'");
        ok(client, "AuthEnable", "");
        assertThat(client.logIn("root", "secret")).isEqualTo("ok");
    }

    static void ok(UserClient client, String method, String request) {
        assertThat(client.ask(method, request)).as(method + " " + request).startsWith("header");
    }

    private static String prefix(String name) {
        return "key: '" + name + "/' range_end: '" + name + "0'";
    }

    /** Logs in the user, whose one role lets it read and write under NAME/. */
    private static UserClient user(String name) {
        ok(root, "RoleDelete", "role: 'own'");
        ok(root, "RoleAdd", "name: 'own'");
        ok(root, "RoleGrantPermission", "name: 'own' perm { permType: READWRITE " + prefix(name) + " }");
        ok(root, "UserGrantRole", "user: 'user' role: 'own'");
        assertThat(other.logIn("user", "pw")).isEqualTo("ok");
        return other;
    }

    @Test
    void aClientThatIsNoUserCanOnlyLogIn() {
        other.token = null;
        Map<String, String> calls = Map.of(
                "Range", "key: 'a'",
                "Put", "key: 'a'",
                "Txn", "",
                "LeaseGrant", "TTL: 5",
                "LeaseLeases", "",
                "Status", "",
                "MemberList", "",
                "Snapshot", "",
                "AuthDisable", "");
        calls.forEach((method, request) ->
                assertThat(other.ask(method, request)).as(method).isEqualTo(NO_USER));
        other.token = "made-up";
        assertThat(other.ask("Range", "key: 'a' serializable: true")).isEqualTo(BAD_TOKEN);
        assertThat(List.of(other.logIn("root", "wrong"), other.logIn("nobody", "secret")))
                .containsOnly(WRONG_PASSWORD);
    }

    @Test
    void aUserReadsAndWritesOnlyWithinItsRanges() {
        UserClient user = user("keys");
        ok(user, "Put", "key: 'keys/a' value: '" + "v".repeat(1_200_000) + "'");
        ok(user, "Range", prefix("keys") + " count_only: true");
        assertThat(List.of(
                        user.ask("Put", "key: 'keys0'"),
                        user.ask("Put", "key: 'else' value: '" + "v".repeat(1_200_000) + "'"),
                        user.ask("Range", "key: 'keys/' range_end: 'keys1'"),
                        user.ask("Range", "key: 'keys' serializable: true"),
                        user.ask("DeleteRange", "key: 'keys/' range_end: '\\0'"),
                        user.ask("Txn", "success { request_range { key: 'else' } }")))
                .containsOnly(DENIED);
    }

    @Test
    void maintenanceAndManagementAreForRoot() {
        UserClient user = user("plain");
        for (String method : List.of(
                "Defragment",
                "Hash",
                "HashKV",
                "Snapshot",
                "MoveLeader",
                "Compact",
                "AuthStatus",
                "AuthEnable",
                "AuthDisable",
                "UserList",
                "RoleList",
                "UserAdd",
                "UserChangePassword",
                "RoleDelete")) {
            assertThat(user.ask(method, "")).as(method).isEqualTo(DENIED);
        }
        assertThat(List.of(
                        user.ask("Alarm", "action: DEACTIVATE"),
                        user.ask("UserGet", "name: 'root'"),
                        user.ask("RoleGet", "role: 'root'"),
                        user.ask("UserGrantRole", "user: 'user' role: 'root'")))
                .containsOnly(DENIED);
        List.of("Status", "Alarm", "MemberList").forEach(method -> ok(user, method, ""));
        assertThat(user.ask("UserGet", "name: 'user'")).endsWith("roles: 'own'");
        assertThat(user.ask("RoleGet", "role: 'own'")).contains("READWRITE " + prefix("plain"));
        ok(root, "Snapshot", "");
    }

    @Test
    void theKeysOfALeaseAreShownOnlyToTheirReaders() {
        UserClient user = user("leases");
        ok(root, "LeaseGrant", "ID: 70 TTL: 600");
        ok(root, "Put", "key: 'hidden' lease: 70");
        ok(user, "LeaseTimeToLive", "ID: 70");
        assertThat(List.of(
                        user.ask("LeaseTimeToLive", "ID: 70 keys: true"),
                        user.ask("LeaseLeases", ""),
                        user.ask("LeaseKeepAlive", "ID: 70"),
                        user.ask("LeaseRevoke", "ID: 70")))
                .containsOnly(DENIED);
    }

    @Test
    void aRevokedRightEndsAWatchBeforeTheNextEvent() {
        UserClient user = user("watch");
        String reason = "cancel_reason: 'rpc error: code = PermissionDenied desc = etcdserver: permission denied'";
        try (Exchange<WatchResponse> watch = user.raw.watch(false)) {
            assertThat(watch.send(RawClient.create("key: 'else'")).nextText()).endsWith("canceled: true " + reason);
            assertThat(watch.send(RawClient.create(prefix("watch"))).nextText()).endsWith("created: true");
            ok(root, "Put", "key: 'watch/before'");
            assertThat(watch.nextText()).contains("watch/before");
            ok(root, "RoleRevokePermission", "role: 'own' " + prefix("watch"));
            ok(root, "Put", "key: 'watch/after'");
            assertThat(watch.nextText()).endsWith("canceled: true " + reason).doesNotContain("created");
        }
    }

    @Test
    void aRevokedRightEndsTheWaitForALockAndAnObservation() {
        UserClient user = user("locks");
        assertThat(user.ask("Lock", "name: 'else'")).isEqualTo("UNKNOWN etcdserver: permission denied");
        assertThat(List.of(user.ask("Leader", "name: 'else'"), user.ask("Observe", "name: 'else'")))
                .containsOnly(DENIED);
        ok(root, "Campaign", "name: 'locks/a'");
        try (Exchange<WatchResponse> keys = root.raw.watch(false).send(RawClient.create(prefix("locks")))) {
            keys.next();
            try (Exchange<Message> waiter = user.call("Lock", "name: 'locks/a'");
                    Exchange<Message> observer = user.call("Observe", "name: 'locks/a'")) {
                assertThat(keys.nextText()).contains("locks/a/");
                assertThat(observer.nextText()).startsWith("header");
                ok(root, "UserRevokeRole", "name: 'user' role: 'own'");
                assertThat(waiter.nextText()).isEqualTo("UNKNOWN etcdserver: permission denied");
                assertThat(observer.nextText()).isEqualTo(DENIED);
            }
        }
    }

    @Test
    void aTokenEndsWithThePasswordAndWithTheUser() {
        UserClient user = user("token");
        ok(root, "UserAdd", "name: 'token' password: 'pw'");
        ok(root, "UserGrantRole", "user: 'token' role: 'own'");
        assertThat(user.logIn("token", "pw")).isEqualTo("ok");
        String hash = OpenBSDBCrypt.generate("2a", "new".getBytes(StandardCharsets.UTF_8), new byte[16], 4);
        try (Exchange<WatchResponse> watch = user.raw.watch(false).send(RawClient.create(prefix("token")))) {
            watch.next();
            ok(root, "UserChangePassword", "name: 'token' hashedPassword: '" + base64(hash) + "'");
            assertThat(watch.nextText()).isEqualTo(LOG_IN_AGAIN);
        }
        assertThat(user.ask("Put", "key: 'token/a'")).isEqualTo(BAD_TOKEN);
        assertThat(user.logIn("token", "pw")).isEqualTo(WRONG_PASSWORD);
        assertThat(user.logIn("token", "new")).isEqualTo("ok");
        ok(user, "Put", "key: 'token/a'");
        ok(root, "UserDelete", "name: 'token'");
        ok(root, "UserAdd", "name: 'token' options { no_password: true }");
        assertThat(user.ask("Range", "key: 'token/a'")).isEqualTo(BAD_TOKEN);
        assertThat(root.ask(
                        "UserChangePassword",
                        "name: 'token' hashedPassword: '" + base64(hash.replace("$04$", "$31$")) + "'"))
                .contains("with a cost from 4 to 14");
    }

    @Test
    void enablingAuthenticationAsksRunningCallsToResumeAndRefusesNewOnesForGood() {
        ok(root, "AuthDisable", "");
        other.token = null;
        ok(other, "Campaign", "name: 'early/a'");
        try (Exchange<WatchResponse> watch = other.raw.watch(false).send(RawClient.create(prefix("early")));
                Exchange<WatchResponse> idle = other.raw.watch(false).send(RawClient.create(prefix("idle")))) {
            watch.next();
            idle.next();
            idle.send(Texts.parse(WatchRequest.getDefaultInstance(), "cancel_request {}"))
                    .next();
            try (Exchange<Message> waiter = other.call("Lock", "name: 'early/a'");
                    Exchange<Message> observer = other.call("Observe", "name: 'early/a'")) {
                watch.next();
                observer.next();
                ok(root, "AuthEnable", "");
                assertThat(root.logIn("root", "secret")).isEqualTo("ok");
                ok(root, "Put", "key: 'early/secret'");
                idle.send(RawClient.create(prefix("early")));
                assertThat(List.of(watch.nextText(), idle.nextText(), waiter.nextText(), observer.nextText()))
                        .containsOnly(LOG_IN_AGAIN);
            }
        }
        try (Exchange<WatchResponse> again = other.raw.watch(false).send(RawClient.create(prefix("early")))) {
            assertThat(again.nextText()).contains("canceled: true", "user name is empty");
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aNativeClientCannotSpeakForAUser() throws Exception {
        Sender.Builder asRoot = Sender.newBuilder().setUser("root");
        StoreCommand.Builder disable = StoreCommand.newBuilder()
                .setAccountChange(AccountChange.newBuilder()
                        .setEnabled(false)
                        .setSecret(Texts.bytes("s".repeat(32)))
                        .build()
                        .toByteString());
        List<StoreCommand.Builder> commands = List.of(
                Texts.parse(StoreCommand.getDefaultInstance(), "put { key: 'native' }").toBuilder(),
                Texts.parse(StoreCommand.getDefaultInstance(), "rules { quota_bytes: 1 }").toBuilder(),
                Texts.parse(StoreCommand.getDefaultInstance(), "part { content: 'x' }").toBuilder(),
                disable);
        for (StoreCommand.Builder command : commands) {
            Bytes forged = Protobuf.encode(command.setSender(asRoot.build().toByteString()));
            Bytes reply = server.node().group("etcd").submit(forged).get().orThrow();
            assertThat(Protobuf.decode(StoreReply.parser(), reply).getError()).isEqualTo(EtcdError.OLD_ACCOUNTS.code());
        }
        assertThat(root.ask("Range", "key: 'native'")).doesNotContain("kvs");
    }

    @Test
    void theGatewayTakesATokenInTheHeaderAuthorization() throws Exception {
        String token = post("auth/authenticate", "", "{'name':'root','password':'secret'}")
                .replaceAll(".*\"token\":\"(.*)\"}", "$1");
        assertThat(post("auth/role/add", token, "{'name':'json'}")).startsWith("200");
        assertThat(post(
                        "auth/role/grant",
                        "Bearer " + token,
                        "{'name':'json','perm':{'permType':'WRITE','key':'YQ==','range_end':'Yg=='}}"))
                .startsWith("200");
        assertThat(post("auth/role/get", token, "{'role':'json'}"))
                .endsWith("\"perm\":[{\"permType\":\"WRITE\",\"key\":\"YQ==\",\"range_end\":\"Yg==\"}]}");
        assertThat(post("kv/put", "", "{'key':'YQ=='}")).startsWith("400").contains("user name is empty");
        assertThat(post("kv/put", "wrong", "{'key':'YQ=='}")).startsWith("401").endsWith("\"code\":16}");
        assertThat(post("kv/put", String.valueOf(user("gateway").token), "{'key':'YQ=='}"))
                .startsWith("403")
                .endsWith("\"code\":7}");
    }

    private static String post(String path, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/v3/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        HttpResponse<String> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void rootCannotBeLockedOutAndARescuePasswordReplacesALostOne(@TempDir Path home) throws Exception {
        Path store = home.resolve("store");
        try (EtcdServer first = EtcdServer.start(store, Map.of());
                UserClient client = new UserClient(first.port())) {
            ok(client, "UserAdd", "name: 'root' options { no_password: true }");
            ok(client, "UserGrantRole", "user: 'root' role: 'root'");
            assertThat(client.ask("AuthEnable", ""))
                    .startsWith("FAILED_PRECONDITION")
                    .contains("etcd.rescue-password");
            ok(client, "UserDelete", "name: 'root'");
            enable(client);
            assertThat(client.ask("UserChangePassword", "name: 'root'")).contains("etcd.rescue-password");
        }
        Map<String, String> rescue =
                Map.of("etcd.rescue-password", home.resolve("rescue").toString());
        assertThatThrownBy(() -> EtcdServer.start(null, rescue).close()).hasMessageContaining("no file");
        Files.writeString(home.resolve("rescue"), "let me in\r\n");
        try (EtcdServer second = EtcdServer.start(store, rescue);
                UserClient client = new UserClient(second.port())) {
            assertThat(client.ask("Put", "key: 'a'")).isEqualTo(NO_USER);
            assertThat(client.logIn("root", "let me in")).isEqualTo("ok");
            ok(client, "UserChangePassword", "name: 'root' password: 'found'");
            assertThat(client.logIn("root", "found")).isEqualTo("ok");
            ok(client, "Put", "key: 'a'");
        }
    }
}
