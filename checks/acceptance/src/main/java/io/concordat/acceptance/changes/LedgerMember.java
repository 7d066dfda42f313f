package io.concordat.acceptance.changes;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.acceptance.changes.PaymentLedger.Release;
import io.concordat.api.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** A member process of one release. It stops in an orderly way on SIGTERM. */
@NullMarked
public final class LedgerMember {
    private LedgerMember() {}

    /** Takes the node's directory, the release, the seconds of the conversion, and a file that shows readiness. */
    public static void main(String[] args) throws Exception {
        Release release = Release.valueOf(args[1]);
        long conversionMillis = 1_000 * Long.parseLong(args[2]);
        NodeBuilder builder = Concordat.node(Path.of(args[0]));
        if (!release.version.equals("1")) {
            Release before = release == Release.CHANGED_RECORD ? Release.BUG_FIX : Release.CHANGED_RECORD;
            builder.host("ledger", () -> new PaymentLedger(before, 0));
        }
        Node node = builder.host("ledger", () -> new PaymentLedger(release, conversionMillis))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        Path ready = Path.of(args[3]);
        while (Files.isDirectory(Path.of(args[0]))) {
            if (node.ready()) {
                Files.writeString(ready, "");
            } else {
                Files.deleteIfExists(ready);
            }
            Thread.sleep(200);
        }
    }
}
