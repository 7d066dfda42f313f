package io.concordat.benchmark.ledger;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.benchmark.load.Bank;
import io.concordat.benchmark.load.PaymentsLoad;
import io.concordat.benchmark.load.Tally;
import io.concordat.benchmark.load.Transfer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A program that embeds {@link Payments} on disk, and its relay. It takes the arguments of {@link ConcordatLedger}. */
public final class ConcordatPayments implements Bank {
    private static final String GROUP = ConcordatLedger.GROUP;
    private static final int MESSAGES_PER_DELIVERY = 500;

    private final Node node;
    private final Inbox inbox;
    private final TypedGroup<Payments.Request, Object> payments;

    private ConcordatPayments(Node node, Inbox inbox) {
        this.node = node;
        this.inbox = inbox;
        this.payments = new TypedGroup<>(node.group(GROUP), Payments.CODEC).within(Duration.ofSeconds(30));
    }

    public static void main(String[] arguments) {
        PaymentsLoad.serve(() -> {
            Node node = ConcordatLedger.start(arguments, Concordat.onDisk(Payments::new));
            Inbox inbox = new Inbox(Path.of(arguments[0]).resolveSibling("inbox"));
            var unused = Payments.RELAY.start(node, GROUP, MESSAGES_PER_DELIVERY, (origin, all) -> inbox.receive(all));
            return new ConcordatPayments(node, inbox);
        });
    }

    @Override
    public void openAccounts() throws Exception {
        for (int first = 0; first < Transfer.ACCOUNTS; first += Payments.PAGE) {
            payments.call(new Payments.OpenAccounts(first)).get();
        }
    }

    @Override
    public long book(int caller, Transfer transfer) throws Exception {
        return submit(transfer).get();
    }

    @Override
    public CompletableFuture<Long> submit(Transfer transfer) {
        return payments.call(new Payments.Book(transfer));
    }

    @Override
    public boolean hasCaughtUp() throws Exception {
        // The second query waits until this program's own member has come as far as the first.
        return payments.call(new Payments.AllSent()).get()
                && payments.callStale(new Payments.AllSent(), payments.position())
                        .get();
    }

    @Override
    public Tally delivered() throws IOException {
        return inbox.tally();
    }

    @Override
    public Tally trail() throws Exception {
        Tally sum = Tally.NONE;
        Tally page;
        do {
            // Without a restore, the outbox numbers its messages from 1 and leaves no gap.
            page = payments.call(new Payments.Trail(sum.transfers())).get();
            sum = sum.plus(page);
        } while (page.transfers() > 0);
        return sum;
    }

    @Override
    public long weightedBalances() throws Exception {
        long sum = 0;
        for (int first = 0; first < Transfer.ACCOUNTS; first += Payments.PAGE) {
            sum += payments.call(new Payments.WeightedBalances(first)).get();
        }
        return sum;
    }

    @Override
    public boolean leads() {
        return ConcordatLedger.leads(node);
    }
}
