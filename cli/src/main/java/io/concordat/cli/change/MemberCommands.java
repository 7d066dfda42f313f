package io.concordat.cli.change;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.MemberArgument;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.VersionColumns;
import io.concordat.client.MemberAddress;
import io.concordat.client.MemberProgress;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.files.HostAddress;
import io.concordat.files.KeyFiles;
import io.concordat.node.Invitations;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.SignedLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and changes the members. */
@Command(
        name = "member",
        subcommands = MemberAddCommand.class,
        description = "List, add, promote, remove and replace the members of a running cluster.",
        footer = {
            "",
            "Examples:",
            "  concordat member ls",
            "  concordat member add --host n4 --promote --all     prints the token for `concordat join` on n4",
            "  concordat member replace 2 --with 4",
            "  concordat member replace b                         prints the token for the successor of a lost b",
            "  concordat member rotate-key 1",
            "",
            "A change returns when it is in force, and may be repeated. Exit status: 0 done, 1 a member is not ready,"
                    + " 2 the change is not allowed, 3 it would lose the quorum, 4 it may still take effect, 8 the key"
                    + " is not an administrator's, or a node runs an old release."
        })
public final class MemberCommands {
    static final Duration TOKEN_LIFE = Duration.ofHours(1);

    @Command(
            name = "ls",
            description = "List the members, one per line, with role, address, epoch, lag in batches, release"
                    + " and versions.")
    void ls(@Mixin ClientOptions target, @Mixin Output output) {
        try (ClusterConnection connection = target.ofFirstGroup().connect()) {
            List<MemberProgress> members = ClientOptions.awaitRead(
                    ChangeRequests.through(connection.client()).members(target.timeout()), target.timeout());
            List<Integer> reachable = members.stream()
                    .filter(MemberProgress::reachable)
                    .map(progress -> progress.member().node())
                    .toList();
            output.list(VersionColumns.ask(connection.client(), reachable, target.timeout())
                    .addedTo(members.stream().map(MemberCommands::row).toList(), output.json()));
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

    @Command(name = "promote", description = "Make a learner a voter. Waits until it has caught up.")
    void promote(
            @Parameters(paramLabel = "NODE", description = MemberArgument.HELP) String member,
            @Mixin ChangeOptions options) {
        change(
                member,
                options,
                (admin, node) -> new Changed(admin.promote(node), Json.object("role", "voter"), "%s votes"));
    }

    @Command(
            name = "remove",
            description = "Remove a voter or a learner, whether or not it is running, and revoke its client key. Stop"
                    + " its process afterwards.")
    void remove(
            @Parameters(paramLabel = "NODE", description = MemberArgument.HELP) String member,
            @Mixin LeavingKeyOption key,
            @Mixin ChangeOptions options) {
        change(member, options, (admin, node) -> {
            Configuration now =
                    removing(admin, node, options, () -> key.of(node, admin).remove(node));
            return new Changed(now, Json.object("removed", true), "%s is removed");
        });
    }

    @Command(
            name = "replace",
            description = {
                "Replace a member, and pass on its name and rights. Without --with, NODE must be a lost voter. The"
                        + " command then prints a token with which a new machine joins at the same address, catches"
                        + " up, and takes that voter's place.",
                ""
            })
    void replace(
            @Parameters(paramLabel = "NODE", description = MemberArgument.HELP) String member,
            @Option(
                            names = "--with",
                            paramLabel = "NODE",
                            description = "Promote this learner and remove NODE, in one step.")
                    @Nullable
                    String learner,
            @Option(
                            names = "--line",
                            paramLabel = "FILE",
                            description = "Instead of a token: the successor's line, with NODE's name or address.")
                    @Nullable
                    Path line,
            @Mixin LeavingKeyOption key,
            @Mixin ChangeOptions options)
            throws IOException {
        if (line != null) {
            if (learner != null) {
                throw CommandFailed.usage("two successors are given", "--with or --line");
            }
            String text = SignedLine.read(line, LineKind.FOUNDER).text();
            apply(options, admin -> {
                int node = lost(admin, member, options);
                return MemberAddCommand.report(
                        options.output, Invitations.replace(key.of(node, admin), node, text), admin.configuration());
            });
            return;
        }
        if (learner == null) {
            MemberAddCommand.report(options.output, apply(options, admin -> {
                int node = lost(admin, member, options);
                return Invitations.replace(key.of(node, admin), node, TOKEN_LIFE);
            }));
            return;
        }
        apply(options, admin -> {
            int with = number(admin, learner);
            int named = number(admin, member);
            // When the command is repeated, the name has passed on already.
            int node = named != with || member.equals(learner)
                    ? named
                    : MemberNames.newest(
                                    admin.history(),
                                    old -> old.name().equals(MemberArgument.name(member)) && old.node() != with)
                            .map(ClusterMember::node)
                            .orElse(named);
            Configuration now =
                    removing(admin, node, options, () -> key.of(node, admin).replace(node, with));
            String text = "node " + MemberNames.shown(admin.history(), with) + " votes in the place of %s";
            return new Changed(now, Json.object("removed", true, "with", with), text)
                    .report(options.output, admin.history(), node);
        });
    }

    private static int lost(ConcordatAdmin admin, String member, ChangeOptions options) {
        int node = number(admin, member);
        options.key().beforeRemoving(admin.configuration(), node);
        return node;
    }

    private static Configuration removing(
            ConcordatAdmin admin, int node, ChangeOptions options, Supplier<Configuration> change) {
        Configuration present = admin.configuration();
        ClusterMember leaving = present.roster().member(node).orElse(null);
        if (leaving == null) {
            return change.get();
        }
        options.key().beforeRemoving(present, node);
        Configuration now = change.get();
        options.key().warnIfOnHostOf(Succession.atHome(leaving, admin.history()), now);
        return now;
    }

    @Command(
            name = "move",
            description = {
                "Give a member another address. Without a port, the member keeps its ports. On the same"
                        + " host, it switches to the new address at once. Otherwise stop it, move its directory, and"
                        + " start it on the new host; such a move needs a quorum of the other voters. If there is no"
                        + " quorum, override the addresses in a file addresses.toml next to cluster.toml.",
                ""
            })
    void move(
            @Parameters(paramLabel = "NODE", description = MemberArgument.HELP) String member,
            @Mixin AddressOptions to,
            @Option(names = "--force", description = "Accept a host that does not resolve on this machine.")
                    boolean force,
            @Mixin ChangeOptions options) {
        if (!to.given()) {
            throw CommandFailed.usage("the new address is missing", "--host H");
        }
        change(member, options, (admin, node) -> {
            Optional<ClusterMember> present = admin.configuration().roster().member(node);
            MemberAddress target =
                    to.address(host -> present.map(ClusterMember::peerPort).orElse(1));
            if (!force
                    && present.filter(old -> !old.host().equals(target.host())).isPresent()
                    && !Hosts.resolves(target.host())) {
                throw CommandFailed.usage(
                        "the host " + target.host() + " does not resolve; nothing was changed",
                        "the right spelling, or --force for a name that will exist");
            }
            Configuration now = admin.move(node, target);
            String address = address(now.roster().member(node).orElseThrow());
            return new Changed(now, Json.object("address", address), "%s is at " + address);
        });
    }

    @Command(
            name = "rotate-key",
            description = "Let a running member generate a new key. The private key never leaves the node.")
    void rotateKey(
            @Parameters(paramLabel = "NODE", description = MemberArgument.HELP) String member,
            @Mixin ChangeOptions options) {
        change(member, options, (admin, node) -> {
            Configuration now = admin.rotateKey(node);
            String key = now.roster().member(node).orElseThrow().key().toHex();
            return new Changed(now, Json.object("key", key), "%s has the key " + key);
        });
    }

    /** Changes the node that {@code member} names, and reports the result. */
    private static void change(
            String member, ChangeOptions options, BiFunction<ConcordatAdmin, Integer, Changed> change) {
        apply(options, admin -> {
            int node = number(admin, member);
            return change.apply(admin, node).report(options.output, admin.history(), node);
        });
    }

    static <T> T apply(ChangeOptions options, Function<ConcordatAdmin, T> change) {
        return options.apply(admin -> change.apply(admin.withClientKeysOfNodes(
                new KeyFiles(options.directory(), admin.first().id()).ofNodes())));
    }

    /** A name may have passed to another node since the last command. */
    private static int number(ConcordatAdmin admin, String member) {
        admin.configuration();
        return MemberArgument.number(member, admin.history());
    }

    /** A change of a node that is in force. {@code %s} in {@code text} stands for the node. */
    private record Changed(Configuration now, Map<String, Object> facts, String text) {
        Configuration report(Output output, EpochHistory history, int node) {
            List<ClusterMember> voters = now.roster().voters();
            Map<String, Object> result = Json.object("node", node);
            result.putAll(facts);
            result.put("epoch", now.epoch());
            result.put("voters", voters.stream().map(ClusterMember::node).toList());
            String name = MemberNames.of(history, node);
            if (!name.isEmpty()) {
                result.put("name", name);
            }
            output.result(
                    result,
                    text.replaceFirst("%s", Matcher.quoteReplacement("node " + MemberNames.shown(history, node)))
                            + "; epoch " + now.epoch() + " has the voters "
                            + voters.stream().map(MemberNames::shown).toList() + ", of which "
                            + (voters.size() - now.roster().quorum()) + " may fail");
            return now;
        }
    }
}
