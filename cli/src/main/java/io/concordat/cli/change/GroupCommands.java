package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Confirmation;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PlainText;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, creates and removes groups. */
@Command(
        name = "group",
        description = "List, create and remove the groups of a running cluster.",
        footer = {
            "",
            "Examples:",
            "  concordat group ls",
            "  concordat group create --type tenant acme globex",
            "  concordat group remove acme",
            "",
            "A change returns when it is in force, and may be repeated. Exit status: 0 done, 1 a member is not ready,"
                    + " 2 the change is not allowed or not confirmed, 3 too few voters answer, 4 it may still take"
                    + " effect, 8 the key is not an administrator's, or a voter lacks the type."
        })
public final class GroupCommands {
    @Command(name = "ls", description = "List the groups, one per line, with number, type, services and versions.")
    void ls(@Mixin ClientOptions target, @Mixin Output output) {
        try (ClusterConnection connection = target.ofFirstGroup().connect()) {
            Configuration now = ClientOptions.awaitRead(
                    ChangeRequests.through(connection.client()).configuration(target.timeout()), target.timeout());
            output.list(now.groups().stream().map(group -> row(group, now)).toList());
        }
    }

    private static Map<String, Object> row(GroupDefinition group, Configuration in) {
        Map<String, Object> row = Json.object("group", group.name(), "number", group.id());
        row.put("type", in.typeOf(group).orElse(null));
        row.put("sinceEpoch", group.since());
        row.put("services", group.services());
        row.put("versions", group.versions());
        return row;
    }

    @Command(
            name = "create",
            description = {
                "Create groups of a type that the members' program hosts, all in one change. The first command for a"
                        + " type registers it, also without names, and needs all voters. Later ones need only a"
                        + " quorum. A group of this type that exists already stays as it is.",
                ""
            })
    void create(
            @Option(names = "--type", required = true, paramLabel = "TYPE", description = "As given to hostType.")
                    String type,
            @Parameters(paramLabel = "NAME", arity = "0..*", description = "The names of the new groups.") @Nullable
                    List<String> given,
            @Mixin ChangeOptions options) {
        List<String> names = given == null ? List.of() : given;
        Configuration now = options.apply(admin -> admin.createGroups(type, names));
        options.output.result(
                Json.object("type", type, "groups", names, "epoch", now.epoch()),
                (names.isEmpty() ? "the type " + type + " is registered" : "created " + String.join(", ", names))
                        + " in epoch " + now.epoch());
    }

    @Command(
            name = "remove",
            description = {
                "Remove groups, all in one change. Every member deletes their data, and only a backup brings it back."
                        + " Needs a quorum. The group main cannot be removed.",
                ""
            })
    void remove(
            @Parameters(paramLabel = "NAME", arity = "1..*", description = "The names of the groups.")
                    List<String> names,
            @Option(names = "--yes", description = "Do not ask for confirmation.") boolean yes,
            @Mixin ChangeOptions options)
            throws IOException {
        Configuration before = options.apply(ConcordatAdmin::configuration);
        List<String> existing = names.stream()
                .distinct()
                .filter(name -> before.group(name).isPresent())
                .toList();
        names.stream()
                .filter(name -> !existing.contains(name))
                .forEach(name -> Output.say("note: there is no group '" + PlainText.line(name) + "'"));
        String listed = String.join(", ", existing);
        if (!existing.isEmpty()
                && !yes
                && !Confirmation.given("WARNING: all members delete the data of " + listed + " for good.")) {
            throw CommandFailed.usage(
                    "the removal was not confirmed, and nothing was changed. The data of " + listed + " would be lost",
                    "the answer yes, or --yes");
        }
        Configuration now = options.apply(admin -> admin.removeGroups(existing));
        options.output.result(
                Json.object("removed", existing, "epoch", now.epoch()),
                existing.isEmpty() ? "nothing was removed" : "removed " + listed + " in epoch " + now.epoch());
    }

    @Command(
            name = "unregister",
            description = {"Unregister a type that has no groups, so that members can start without its code.", ""})
    void unregister(
            @Parameters(paramLabel = "TYPE", description = "The name of the type.") String type,
            @Mixin ChangeOptions options) {
        Configuration now = options.apply(admin -> admin.change(next -> next.withoutType(type)));
        options.output.result(
                Json.object("type", type, "epoch", now.epoch()),
                "the type " + type + " is not registered in epoch " + now.epoch());
    }
}
