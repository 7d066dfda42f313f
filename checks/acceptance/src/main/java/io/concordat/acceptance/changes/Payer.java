package io.concordat.acceptance.changes;

import io.concordat.acceptance.changes.PaymentLedger.Payment;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Pays until the file {@code over} exists, then looks every payment up. Prints the result as JSON. */
@NullMarked
public final class Payer {
    private Payer() {}

    /** Takes the cluster's directory. The file {@code paying} there says that the bug has struck. */
    public static void main(String[] args) throws Exception {
        Path cluster = Path.of(args[0]);
        try (ConcordatClient client = ConcordatClient.connect(cluster.resolve("client.toml"))) {
            TypedGroup<Payment, Long> ledger =
                    client.group("ledger", PaymentLedger.CODEC).within(Duration.ofMinutes(3));
            Payment withoutNote = new Payment("refused", 60, null);
            boolean refused = !pays(ledger, withoutNote);
            Files.createFile(cluster.resolve("paying"));
            List<Payment> acknowledged = new ArrayList<>();
            int sent = 0;
            while (!Files.exists(cluster.resolve("over"))) {
                sent++;
                Payment next = new Payment("p" + sent, sent, "rent");
                if (pays(ledger, next)) {
                    acknowledged.add(next);
                }
                Thread.sleep(100);
            }
            long found = acknowledged.stream()
                    .filter(each -> ledger.query(each).join() == each.cents())
                    .count();
            System.out.printf(
                    Locale.ROOT,
                    "{\"sent\":%d,\"acknowledged\":%d,\"found\":%d,\"staysRefused\":%b,\"fixed\":%b}%n",
                    sent,
                    acknowledged.size(),
                    found,
                    refused && ledger.query(withoutNote).join() == 0,
                    pays(ledger, new Payment("after the fix", 60, null)));
        }
    }

    private static boolean pays(TypedGroup<Payment, Long> ledger, Payment payment) {
        return ledger.submit(payment)
                .handle((booked, failure) -> {
                    if (failure != null) {
                        System.err.println(payment + ": " + failure);
                    }
                    return failure == null;
                })
                .join();
    }
}
