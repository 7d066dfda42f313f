package io.concordat.cli.change;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.node.Invitations;
import io.concordat.node.JoinTerms;
import io.concordat.node.JoinToken;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.SignedLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds a learner, by a token or by its public line. */
@Command(
        name = "add",
        description = {
            "Add a learner, and print a token with which one machine can join as that learner (see"
                    + " `concordat join`). The token works once; keep it secret. Without a port, the node uses"
                    + " the same ports as the other members, or the next ten ports if it shares their host."
                    + " Repeating the command for the same address replaces an unused token. If the address or"
                    + " name belongs to a voter that does not answer, the learner becomes that voter's"
                    + " successor, and promoting it removes the voter. The client key in the node's directory,"
                    + " which its program and its etcd port use, has only the rights that you name. Without any, it"
                    + " inherits those of the member that it replaces.",
            ""
        })
final class MemberAddCommand implements Callable<Integer> {
    @Mixin
    private AddressOptions at = new AddressOptions();

    @Option(
            names = "--line",
            paramLabel = "FILE",
            description = "Instead of --host and a token: a file with the line of `concordat prepare --self`."
                    + " That node promotes itself, unless you give --learner.")
    private @Nullable Path line;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "A name for the member. Commands accept it instead of the member's number.")
    private String name = "";

    @Option(names = "--promote", description = "Let the node promote itself to a voter when it has caught up.")
    private boolean promote;

    @Option(names = "--learner", description = "Keep the node a learner until `member promote`.")
    private boolean learner;

    @Option(names = "--ttl", paramLabel = "TIME", description = "How long the token is valid (default 1h).")
    private @Nullable Duration valid;

    @Mixin
    private ClientRightOptions rights = new ClientRightOptions();

    @Mixin
    private ChangeOptions options = new ChangeOptions();

    @Override
    public Integer call() throws IOException {
        if (promote && learner) {
            throw CommandFailed.usage("--promote contradicts --learner", "one of them");
        }
        if (line == null ? !at.given() : at.given() || !name.isEmpty() || valid != null) {
            throw CommandFailed.usage(
                    "a member is added either by its address or by its line",
                    "--host H, or --line FILE without an address, --name and --ttl");
        }
        ClusterMember added = line == null
                ? invite()
                : admit(SignedLine.read(line, LineKind.FOUNDER).text());
        if (!Hosts.resolves(added.host())) {
            Output.say(
                    "note: " + added.host() + " does not resolve here. If it is misspelt, use `concordat member move "
                            + added.node() + " --host H`.");
        }
        return 0;
    }

    private ClusterMember invite() {
        JoinToken token = MemberCommands.apply(
                options,
                admin -> Invitations.invite(
                        admin,
                        at.address(host -> {
                            admin.configuration();
                            return AddressOptions.nextPort(host, admin.history());
                        }),
                        name,
                        valid == null ? MemberCommands.TOKEN_LIFE : valid,
                        terms(admin, promote)));
        report(options.output, token);
        return token.member();
    }

    private ClusterMember admit(String text) {
        return MemberCommands.apply(
                options,
                admin -> report(
                        options.output, Invitations.admit(admin, text, terms(admin, !learner)), admin.configuration()));
    }

    private JoinTerms terms(ConcordatAdmin admin, boolean votes) {
        return rights.addedTo(votes ? JoinTerms.voter() : JoinTerms.learner(), admin);
    }

    static void report(Output output, JoinToken token) {
        Map<String, Object> result = facts(token.member(), token.configuration());
        result.put("expires", token.expires().toString());
        result.put("token", token.text());
        output.result(result, token.text());
        if (!output.json()) {
            Output.say(described(
                    token.member(),
                    token.configuration(),
                    "Before " + token.expires() + ", run there: concordat join TOKEN DIR"));
        }
    }

    static ClusterMember report(Output output, ClusterMember added, Configuration now) {
        output.result(facts(added, now), described(added, now, "Run there: concordat join cluster.toml DIR"));
        return added;
    }

    private static Map<String, Object> facts(ClusterMember added, Configuration now) {
        Map<String, Object> result = Json.object(
                "node", added.node(), "role", MemberCommands.role(added), "address", MemberCommands.address(added));
        result.put("epoch", now.epoch());
        result.put("rights", rightsOf(added, now));
        if (!added.name().isEmpty()) {
            result.put("name", added.name());
        }
        Succession.predecessor(now.roster(), added.node()).ifPresent(lost -> result.put("replaces", lost.node()));
        return result;
    }

    private static String described(ClusterMember added, Configuration now, String nextStep) {
        return "node " + MemberNames.shown(added) + " is a " + MemberCommands.role(added) + " at "
                + MemberCommands.address(added) + ". " + nextStep
                + "\nThe rights of its client key: " + rightsOf(added, now)
                + (rightsOf(added, now).equals("none")
                        ? ". If a program or an etcd port will run there, name its rights"
                                + " with --read, --write or --all, or later with `concordat client grant`."
                        : "")
                + Succession.predecessor(now.roster(), added.node())
                        .map(lost -> "\nIts promotion removes node " + MemberNames.shown(lost)
                                + ", which does not answer. Until then, `concordat member remove " + added.node()
                                + "` undoes this.")
                        .orElse("");
    }

    private static String rightsOf(ClusterMember member, Configuration now) {
        return MemberKeys.of(now, member)
                .map(key -> RightOptions.shown(now.rights(key)))
                .orElse("none");
    }
}
