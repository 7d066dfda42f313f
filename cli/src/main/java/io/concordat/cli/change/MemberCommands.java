package io.concordat.cli.change;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.Output;
import io.concordat.client.ClusterChanges;
import io.concordat.client.MemberProgress;
import io.concordat.files.HostAddress;
import io.concordat.node.Invitations;
import io.concordat.node.JoinToken;
import io.concordat.node.Json;
import io.concordat.remote.ClusterConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and changes the members. */
@Command(
        name = "member",
        description = "List, add, promote, remove and replace the members of a running cluster.",
        footer = {
            "",
            "Examples:",
            "  concordat member ls",
            "  concordat member add --host n4.example --promote   prints the token for `concordat join` on n4",
            "  concordat member replace 2 --with 4",
            "  concordat member rotate-key 1",
            "",
            "A change returns when it is in force, and may be repeated. Exit status: 0 done, 1 a member is not ready,"
                    + " 2 the change is not allowed, 3 it would lose the quorum, 4 it may still take effect, 8 the key"
                    + " is not an administrator's, or a node runs an old release."
        })
public final class MemberCommands {
    @Command(name = "ls", description = "One line per member: role, address, epoch, and the batches that it lags.")
    void ls(@Mixin ClientOptions target, @Mixin Output output) {
        try (ClusterConnection connection = target.ofFirstGroup().connect()) {
            List<MemberProgress> members = ClientOptions.awaitRead(
                    ClusterChanges.through(connection.client()).members(target.timeout()), target.timeout());
            output.list(members.stream().map(MemberCommands::row).toList());
        }
    }

    private static Map<String, Object> row(MemberProgress progress) {
        ClusterMember member = progress.member();
        Map<String, Object> row = Json.object("node", member.node(), "role", role(member), "address", address(member));
        row.put("epoch", progress.reachable() ? progress.epoch() : null);
        row.put("lag", progress.lag() < 0 ? null : progress.lag());
        row.put("reachable", progress.reachable());
        if (!member.name().isEmpty()) {
            row.put("name", member.name());
        }
        row.put("key", member.key().toHex());
        if (!progress.problem().isEmpty()) {
            row.put("problem", progress.problem());
        }
        return row;
    }

    static String role(ClusterMember member) {
        return member.voter() ? "voter" : "learner";
    }

    static String address(ClusterMember member) {
        return new HostAddress(member.host(), member.peerPort()).toString();
    }

    @Command(
            name = "add",
            description = {
                "Add a learner, and print the token with which one machine becomes that learner, once: see `concordat"
                        + " join`. Keep the token secret. Without a port the node gets that of the other members, or on"
                        + " their host the next ten ports. Repeated for an address, it replaces the unused token.",
                ""
            })
    void add(
            @Mixin AddressOptions at,
            @Option(names = "--promote", description = "The node makes itself a voter when it has caught up.")
                    boolean promote,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            description = "How long the token is valid (default 1h).")
                    Duration valid,
            @Mixin ChangeOptions options) {
        JoinToken token = options.apply(admin -> Invitations.invite(
                admin,
                at.address(host -> {
                    admin.configuration();
                    return AddressOptions.nextPort(host, admin.history());
                }),
                valid,
                promote));
        ClusterMember added = token.member();
        Map<String, Object> result = Json.object("node", added.node(), "role", role(added), "address", address(added));
        result.put("epoch", token.configuration().epoch());
        result.put("expires", token.expires().toString());
        result.put("token", token.text());
        options.output.result(result, token.text());
        if (!options.output.json()) {
            Output.say("node " + added.node() + " is a learner at " + address(added) + ". Before " + token.expires()
                    + ", run there: concordat join TOKEN DIR");
        }
    }

    @Command(name = "promote", description = "Make a learner a voter. Waits until it has caught up.")
    void promote(@Parameters(paramLabel = "NODE") int node, @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.promote(node));
        report(options.output, now, Json.object("node", node, "role", "voter"), "node " + node + " votes");
    }

    @Command(name = "remove", description = "Remove a voter or a learner, running or not. Stop its process afterwards.")
    void remove(@Parameters(paramLabel = "NODE") int node, @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.remove(node));
        report(options.output, now, Json.object("node", node, "removed", true), "node " + node + " is removed");
    }

    @Command(name = "replace", description = "Promote a learner and remove another member, in one step.")
    void replace(
            @Parameters(paramLabel = "NODE") int node,
            @Option(names = "--with", required = true, paramLabel = "NODE", description = "The learner.") int with,
            @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.replace(node, with));
        Map<String, Object> result = Json.object("node", node, "removed", true, "with", with);
        report(options.output, now, result, "node " + with + " votes in the place of node " + node);
    }

    @Command(
            name = "move",
            description = "Give a member another address. Without a port it keeps its own. On the same host it follows"
                    + " at once; otherwise stop it, move its directory, and start it there.")
    void move(@Parameters(paramLabel = "NODE") int node, @Mixin AddressOptions to, @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.move(node, to.address(host -> admin.configuration()
                .roster()
                .member(node)
                .map(ClusterMember::peerPort)
                .orElse(1))));
        String address = address(now.roster().member(node).orElseThrow());
        report(
                options.output,
                now,
                Json.object("node", node, "address", address),
                "node " + node + " is at " + address);
    }

    @Command(name = "rotate-key", description = "Let a running member draw a new key. The key never leaves the node.")
    void rotateKey(@Parameters(paramLabel = "NODE") int node, @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.rotateKey(node));
        String key = now.roster().member(node).orElseThrow().key().toHex();
        report(options.output, now, Json.object("node", node, "key", key), "node " + node + " has the key " + key);
    }

    private static void report(Output output, Configuration now, Map<String, Object> result, String text) {
        Roster roster = now.roster();
        List<Integer> voters = roster.voters().stream().map(ClusterMember::node).toList();
        result.put("epoch", now.epoch());
        result.put("voters", voters);
        output.result(
                result,
                text + "; epoch " + now.epoch() + " has the voters " + voters + ", of which "
                        + (voters.size() - roster.quorum()) + " may fail");
    }
}
