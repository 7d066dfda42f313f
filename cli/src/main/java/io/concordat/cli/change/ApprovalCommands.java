package io.concordat.cli.change;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PendingOutput;
import io.concordat.client.PendingChange;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ConcordatAdmin;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and approves the changes that need several administrators. */
@Command(
        name = "change",
        description = "List and approve the changes that wait for several administrators (admin.approvals).",
        footer = {
            "",
            "Examples:",
            "  concordat change ls",
            "  concordat change approve DIGEST",
            "",
            "Exit status: 0 done, 3 too few voters answer, 4 it may still take effect, 8 no such change is waiting,"
                    + " 9 approved, and further approvals are needed."
        })
public final class ApprovalCommands {
    @Command(
            name = "ls",
            description = "Show each waiting change, with its digest, its approvers and all that it does.")
    void ls(@Mixin ChangeOptions options) {
        List<PendingChange> pending = options.apply(ConcordatAdmin::pendingChanges);
        if (pending.isEmpty() && !options.output.json()) {
            Output.say("no change is waiting");
        }
        pending.forEach(change -> options.output.result(PendingOutput.facts(change), PendingOutput.text(change)));
    }

    @Command(
            name = "approve",
            description = {
                "Approve a waiting change, in place of the one that this key has approved before. The last approval"
                        + " that is needed puts it into force.",
                ""
            })
    void approve(
            @Parameters(paramLabel = "DIGEST", description = "The whole digest, as `change ls` shows it.")
                    String digest,
            @Mixin ChangeOptions options) {
        // A proposer could search for two changes whose digests begin alike.
        if (!digest.matches("[0-9a-fA-F]{64}")) {
            throw CommandFailed.usage("'" + digest + "' is not a digest", "all 64 digits from `concordat change ls`");
        }
        Hash approved = new Hash(Bytes.fromHex(digest));
        Configuration now = options.apply(admin -> admin.approve(approved));
        options.output.result(
                Json.object("digest", approved.toHex(), "epoch", now.epoch()),
                "the change is made, and the cluster is in epoch " + now.epoch());
    }

    @Command(
            name = "withdraw",
            description = "Withdraw the approval of this key. Exits with 4 if members have already signed the change.")
    void withdraw(@Mixin ChangeOptions options) {
        options.apply(admin -> {
            admin.withdrawApproval();
            return true;
        });
        options.output.result(Map.of("withdrawn", true), "this key approves no change");
    }
}
