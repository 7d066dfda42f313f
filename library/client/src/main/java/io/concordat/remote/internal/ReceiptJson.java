package io.concordat.remote.internal;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.Receipt;
import java.util.ArrayList;
import java.util.List;

/** The text of a receipt. It holds only numbers, hex digits and fixed names, so clients need no JSON library. */
public final class ReceiptJson {
    public static final String FORMAT = "concordat-receipt/1";
    /** The format for the epochs after the first. It has one more field, with their certificates. */
    public static final String WITH_EPOCHS = "concordat-receipt/2";

    private ReceiptJson() {}

    static String of(Receipt receipt, String protocol, Bytes epochs) throws MalformedException {
        Receipt.BatchSummary batch = receipt.batch();
        List<String> replies = receipt.replies().stream()
                .map(reply -> object(field("node", reply.node()), field("signature", hex(reply.signature()))))
                .toList();
        List<String> bundles =
                batch.bundles().stream().map(digest -> hex(digest.bytes())).toList();
        boolean later = receipt.context().epoch() > 0;
        List<String> fields = new ArrayList<>(List.of(
                field("format", quoted(later ? WITH_EPOCHS : FORMAT)),
                field("protocol", quoted(protocol)),
                field("cluster", hex(receipt.context().cluster())),
                field("group", receipt.context().group()),
                field("epoch", receipt.context().epoch()),
                field("client", hex(receipt.bundle().clientKey())),
                field("session", hex(receipt.bundle().session())),
                field("number", receipt.number()),
                field("command", hex(receipt.command())),
                field("index", batch.index()),
                field("refused", receipt.outcome().refused()),
                field("result", hex(receipt.outcome().bytes())),
                field("replies", array(replies)),
                field("bundle", hex(receipt.bundle().encoded())),
                field(
                        "batch",
                        object(
                                field("proposedNanos", batch.proposedNanos()),
                                field("wallMillis", batch.wallMillis()),
                                field("bundles", array(bundles)))),
                field("certificate", hex(receipt.certificate()))));
        if (later) {
            fields.add(field("epochs", hex(epochs)));
        }
        return object(fields.toArray(String[]::new));
    }

    private static String object(String... fields) {
        return "{" + String.join(",", fields) + "}";
    }

    private static String array(List<String> values) {
        return "[" + String.join(",", values) + "]";
    }

    private static String field(String name, Object json) {
        return quoted(name) + ":" + json;
    }

    private static String hex(Bytes bytes) {
        return quoted(bytes.toHex());
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }
}
