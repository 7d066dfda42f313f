package io.concordat.cli.change;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What administrators do to the outboxes of a state machine. */
@Command(
        name = "outbox",
        description = "Discard the messages of an outbox (for administrators).",
        footer = {"", "Example:", "  concordat outbox discard shipping --group shop --through 42"})
public final class OutboxCommands {
    @Command(
            name = "discard",
            description = {
                "Remove the undelivered messages of an outbox up to a number. They are never delivered. If"
                        + " admin.approvals is above 1, that many administrators must run the same command, with no"
                        + " change of the cluster in between. Needs the cluster's admin.toml.",
                ""
            },
            footer = {
                "",
                "Exit status: 0 discarded, also when none was left, 2 no such outbox or number, 3 no leader was found,"
                        + " 8 the key is not an administrator's, 9 further administrators must follow."
            })
    int discard(
            @Parameters(paramLabel = "OUTBOX", description = "The name that the state machine has given it.")
                    String outbox,
            @Option(names = "--group", paramLabel = "NAME", required = true, description = "The machine's group.")
                    String group,
            @Option(names = "--party", paramLabel = "NAME", description = "For PartyOutboxes: whose messages.")
                    @Nullable
                    String party,
            @Option(
                            names = "--through",
                            paramLabel = "NUMBER",
                            required = true,
                            description = "The last message to discard.")
                    long through,
            @Mixin ChangeOptions options) {
        try {
            long count = options.apply(admin -> party == null
                    ? admin.discardMessages(group, outbox, through)
                    : admin.discardMessages(group, outbox, party, through));
            options.output.result(
                    Map.of("discarded", count), count + (count == 1 ? " message" : " messages") + " discarded");
            return 0;
        } catch (ClientException e) {
            throw e.code() == ErrorCode.APPROVALS_NEEDED ? CommandFailed.of(e).next("They run the same command.") : e;
        }
    }
}
