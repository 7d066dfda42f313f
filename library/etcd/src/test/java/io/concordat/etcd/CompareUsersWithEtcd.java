package io.concordat.etcd;

import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Changes users and roles at random at an etcd and a Concordat without any, uses them, and compares the answers. For
 * {@code checks/acceptance/run etcd-same-answers}: {@code ETCD_PORT CONCORDAT_PORT SEED REQUESTS}.
 *
 * <p>Left out are revisions, and the calls that etcd guards only since late releases of 3.5: nested transactions, old
 * values and leases within a transaction, most calls of leases, compaction and maintenance. Root's password does not
 * change, because here that ends all tokens. No grant lacks its permission, because etcd 3.4 would crash.
 */
final class CompareUsersWithEtcd {
    private static final List<String> USERS = List.of("ann", "bob", "cy");
    private static final List<String> ROLES = List.of("red", "green", "blue");
    /** No two begin with one key: etcd would store a second grant for such a range twice. */
    private static final List<String> GRANTED = List.of(
            "key: 'u/a'",
            "key: 'u/a0' range_end: 'u/c'",
            "key: 'u/b' range_end: 'u/d'",
            "key: 'u/d' range_end: 'u/f'",
            "key: 'u/e' range_end: '\\0'",
            "key: 'u/' range_end: 'u0'");

    private final Random random;
    private final Side etcd;
    private final Side ours;
    private final Map<String, Integer> answers = new TreeMap<>();
    private boolean enabled;
    private int requests;
    private int differences;

    /** One server, and the last token that it has given to each user. */
    private record Side(UserClient client, Map<String, String> tokens) {
        String as(String user, Function<UserClient, String> call) {
            client.token = tokens.get(user);
            return call.apply(client);
        }

        String logIn(String user, String password) {
            String answer = client.logIn(user, password);
            String token = client.token;
            if (token != null) {
                tokens.put(user, token);
            }
            return answer;
        }
    }

    private CompareUsersWithEtcd(UserClient etcd, UserClient ours, long seed) {
        this.etcd = new Side(etcd, new TreeMap<>());
        this.ours = new Side(ours, new TreeMap<>());
        this.random = new Random(seed);
    }

    public static void main(String[] args) {
        try (UserClient etcd = new UserClient(Integer.parseInt(args[0]));
                UserClient ours = new UserClient(Integer.parseInt(args[1]))) {
            CompareUsersWithEtcd run = new CompareUsersWithEtcd(etcd, ours, Long.parseLong(args[2]));
            run.begin();
            while (run.requests < Integer.parseInt(args[3]) && run.differences == 0) {
                run.step();
            }
            run.ask("root", "AuthDisable", "");
            run.answers.forEach((answer, count) -> System.err.println(count + " x " + answer));
            System.out.println("{\"requests\":" + run.requests + ",\"kindsOfAnswers\":" + run.answers.size()
                    + ",\"differences\":" + run.differences + "}");
        }
    }

    private void begin() {
        ask("", "AuthEnable", "");
        ask("", "UserAdd", "name: 'root' password: 'p0'");
        ask("", "AuthEnable", "");
        ask("", "UserGrantRole", "user: 'root' role: 'root'");
        logIn("root", "p0");
        USERS.forEach(user -> ask("", "UserAdd", "name: '" + user + "' password: 'p0'"));
        ROLES.forEach(role -> ask("", "RoleAdd", "name: '" + role + "'"));
        switchOver();
    }

    private void switchOver() {
        ask("root", enabled ? "AuthDisable" : "AuthEnable", "");
        enabled = !enabled;
        if (enabled) {
            logIn("root", "p0");
            USERS.forEach(user -> logIn(user, "p0"));
        } else {
            // etcd before 3.5 refuses any token now.
            etcd.tokens.clear();
            ours.tokens.clear();
        }
    }

    private void step() {
        int kind = random.nextInt(1_000);
        if (kind < (enabled ? 2 : 50)) {
            switchOver();
        } else if (kind < 60) {
            logIn(any(USERS), password());
        } else if (kind < 350) {
            manage(random.nextInt(8) == 0 ? anyone() : "root");
        } else {
            use(anyone());
        }
    }

    private String anyone() {
        return random.nextInt(8) == 0 ? any(List.of("", "root")) : any(USERS);
    }

    private String password() {
        return random.nextInt(8) == 0 ? "p1" : "p0";
    }

    private void manage(String by) {
        String user = any(USERS);
        String role = any(ROLES);
        String orRoot = enabled && random.nextInt(4) == 0 ? "root" : user;
        switch (random.nextInt(40)) {
            case 0, 1 -> ask(by, "UserAdd", "name: '" + (random.nextInt(6) == 0 ? "" : user) + "' password: 'p0'");
            case 2 -> ask(by, "UserDelete", "name: '" + (random.nextBoolean() ? orRoot : "nobody") + "'");
            case 3 -> ask(by, "UserChangePassword", "name: '" + user + "' password: '" + password() + "'");
            case 4, 5, 6 -> ask(by, "RoleAdd", "name: '" + (random.nextInt(6) == 0 ? "" : role) + "'");
            case 7 -> ask(by, "RoleDelete", "role: '" + (enabled && random.nextBoolean() ? "root" : role) + "'");
            case 8, 9, 10, 11, 12 -> ask(by, "UserGrantRole", "user: '" + user + "' role: '" + role + "'");
            case 13, 14, 15 ->
                ask(
                        by,
                        "UserRevokeRole",
                        "name: '" + orRoot + "' role: '" + (orRoot.equals(user) ? role : "root") + "'");
            case 16, 17, 18, 19, 20, 21, 22, 23 ->
                ask(
                        by,
                        "RoleGrantPermission",
                        "name: '" + role + "' perm { permType: " + any(List.of("READ", "WRITE", "READWRITE")) + " "
                                + any(GRANTED) + " }");
            case 24, 25, 26, 27, 28, 29 -> ask(by, "RoleRevokePermission", "role: '" + role + "' " + any(GRANTED));
            case 30, 31, 32 -> ask(anyone(), "UserGet", "name: '" + user + "'");
            case 33, 34, 35, 36 -> ask(anyone(), "RoleGet", "role: '" + role + "'");
            case 37 -> ask(by, "UserList", "");
            default -> ask(by, "RoleList", "");
        }
    }

    private void use(String by) {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> ask(by, "Range", range() + " serializable: " + random.nextBoolean());
            case 3, 4, 5 -> ask(by, "Put", key() + " value: '" + requests + "' prev_kv: " + random.nextBoolean());
            case 6 -> ask(by, "DeleteRange", range() + " prev_kv: " + random.nextBoolean());
            case 7, 8 ->
                ask(
                        by,
                        "Txn",
                        "compare { " + key() + " } success { " + operation() + " } failure { " + operation() + " }");
            case 9 -> useLease(by);
            default -> watch(by);
        }
    }

    private void useLease(String by) {
        int id = 9_001 + random.nextInt(2);
        switch (random.nextInt(4)) {
            case 0 -> ask("root", "LeaseGrant", "ID: " + id + " TTL: 3600");
            case 1 -> ask(etcd.tokens.containsKey(by) ? by : "root", "LeaseRevoke", "ID: " + id);
            default -> ask(by, "Put", key() + " lease: " + id);
        }
    }

    /** etcd before 3.5 gives every refused watcher the same reason, in other words. */
    private void watch(String by) {
        String range = range();
        compare(
                by + ": Watch " + range,
                side -> side.as(by, client -> {
                    try (Exchange<WatchResponse> watch = client.raw.watch(false).send(RawClient.create(range))) {
                        return watch.next().getCanceled() ? "REFUSED watcher" : "ok";
                    }
                }));
    }

    private String operation() {
        return switch (random.nextInt(3)) {
            case 0 -> "request_range { " + range() + " }";
            case 1 -> "request_put { " + key() + " }";
            default -> "request_delete_range { " + range() + " }";
        };
    }

    private String key() {
        return "key: 'u/" + (char) ('a' + random.nextInt(6)) + "'";
    }

    private String range() {
        int from = random.nextInt(6);
        char to = (char) ('b' + from + random.nextInt(3));
        return "key: 'u/" + (char) ('a' + from) + "'" + (random.nextBoolean() ? "" : " range_end: 'u/" + to + "'");
    }

    private String any(List<String> of) {
        return of.get(random.nextInt(of.size()));
    }

    private void logIn(String user, String password) {
        compare("Authenticate " + user + " " + password, side -> side.logIn(user, password));
    }

    private void ask(String user, String method, String request) {
        compare(user + ": " + method + " " + request, side -> side.as(user, client -> client.ask(method, request))
                .replaceAll("header \\{[^}]*} ?|\\w+_revision: \\d+ ", ""));
    }

    private void compare(String what, Function<Side, String> call) {
        requests++;
        String expected = call.apply(etcd);
        String actual = call.apply(ours);
        answers.merge(expected.matches("[A-Z_]{4,} .*") ? expected : "ok", 1, Integer::sum);
        if (!expected.equals(actual)) {
            differences++;
            System.err.println(
                    "request " + requests + ", " + what + "\n  etcd:      " + expected + "\n  Concordat: " + actual);
        }
    }
}
