package io.concordat.cli.proof;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.cli.inspect.ShownMessages;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.json.Json;
import io.concordat.protocol.Receipt;
import io.concordat.remote.internal.EpochProofs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What {@code verify} shows of a valid receipt. Names are not signed in it, so they come from the auditor's files. */
final class ReceiptFacts {
    private static final Pattern UNREADABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}\\x{fffd}]");

    private ReceiptFacts() {}

    static Map<String, Object> of(Receipt receipt, EpochProofs known) throws MalformedException {
        Map<String, Object> out = Json.object("ok", true, "proves", "receipt");
        out.put("group", receipt.context().group());
        Optional<ClusterFile.GroupEntry> group = group(receipt.context().group(), known);
        group.ifPresent(found -> out.put("groupName", found.name()));
        ShownMessages messages =
                new ShownMessages(group.map(ClusterFile.GroupEntry::services).orElse(List.of()));
        out.put("client", receipt.bundle().clientKey().toHex());
        clientsAt(receipt.context(), known).stream()
                .filter(client -> client.key().equals(receipt.bundle().clientKey())
                        && !client.name().isEmpty())
                .forEach(client -> out.put("clientName", client.name()));
        out.put("session", receipt.bundle().session().toHex());
        out.put("number", receipt.number());
        out.put("epoch", receipt.context().epoch());
        out.put("index", receipt.batch().index());
        putBytes(out, "command", receipt.command());
        out.put("commandValue", messages.command(receipt.command()));
        out.put("refused", receipt.outcome().refused());
        putBytes(out, "result", receipt.outcome().bytes());
        out.put(
                "resultValue",
                messages.reply(receipt.command(), receipt.outcome().bytes()));
        out.put(
                "signers",
                receipt.replies().stream().map(Receipt.SignedReply::node).toList());
        return out;
    }

    /** A group's number is never used again, so any epoch can name it. */
    private static Optional<ClusterFile.GroupEntry> group(int id, EpochProofs known) {
        return Optional.ofNullable(known.history().configuration())
                .flatMap(newest -> newest.group(id))
                .map(group -> new ClusterFile.GroupEntry(id, group.name(), group.services()))
                .or(() -> known.first().groups().stream()
                        .filter(group -> group.id() == id)
                        .findFirst());
    }

    /** A name can pass to another key, so only the charter of the receipt's own epoch counts. */
    private static List<EnrolledClient> clientsAt(GroupContext at, EpochProofs known) {
        if (at.epoch() == 0) {
            return known.first().enrolled();
        }
        Configuration newest = known.history().configuration();
        return newest != null && newest.epochOf(at.group()) <= at.epoch() && at.epoch() <= newest.epoch()
                ? newest.clients()
                : List.of();
    }

    private static void putBytes(Map<String, Object> out, String key, Bytes value) {
        out.put(key, value.toHex());
        String text = value.toUtf8();
        if (!text.isEmpty() && !UNREADABLE.matcher(text).find()) {
            out.put(key + "Text", text);
        }
    }
}
