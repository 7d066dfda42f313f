package io.concordat.acceptance.operator;

import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the outside keeps for the name of one group: its journal, a remote listener, and the receivers of its two
 * outboxes. It outlasts restores, and the removal of the group.
 */
final class Branch {
    final String name;

    private final Findings findings;
    private final BooleanSupplier receiversHang;
    private final Receiver ofLeader;
    private final Receiver ofParty;
    private volatile Journal journal;
    private volatile BookingListener listener;
    private volatile @Nullable TypedGroup<Bank.Request, Object> group;
    private volatile List<Subscription> subscriptions = List.of();

    Branch(String name, Findings findings, BooleanSupplier receiversHang) {
        this.name = name;
        this.findings = findings;
        this.receiversHang = receiversHang;
        journal = new Journal(name, findings);
        listener = new BookingListener("the client's listener", journal, findings);
        ofLeader = new Receiver("the leader's receiver", journal, findings);
        ofParty = new Receiver("the party's receiver", journal, findings);
    }

    Journal journal() {
        return journal;
    }

    TypedGroup<Bank.Request, Object> group() {
        return Objects.requireNonNull(group);
    }

    /** The name is about to get a new, empty group. */
    void beginAgain() {
        journal = new Journal(name, findings);
        listener = new BookingListener("the client's listener", journal, findings);
        continueAfter(0);
    }

    void continueAfter(long serial) {
        journal.cutAfter(serial);
        ofLeader.continueAfter(serial, journal);
        ofParty.continueAfter(serial, journal);
    }

    void use(ConcordatClient client) {
        group = client.group(name, Bank.CODEC).within(Patience.LIMIT);
    }

    void subscribe() {
        subscriptions = List.of(
                group().listen(listener.index(), listener),
                Bank.PARTY_RELAY.startForParty(
                        group(), Bank.PARTY, (origin, batch) -> deliver(ofParty, origin, batch)));
    }

    /** Returns when the party's receiver has returned, so that no message of this group arrives later. */
    void unsubscribe() throws Exception {
        List<Subscription> ending = subscriptions;
        subscriptions = List.of();
        for (Subscription subscription : ending) {
            subscription.close();
            Patience.await("the end of a subscription to " + name, subscription.ended()::isDone);
        }
    }

    void receiveFromLeader(String origin, SortedMap<Long, Bank.Note> batch) throws InterruptedException {
        deliver(ofLeader, origin, batch);
    }

    private void deliver(Receiver receiver, String origin, SortedMap<Long, Bank.Note> batch)
            throws InterruptedException {
        Journal addressed = journal;
        while (receiversHang.getAsBoolean()) {
            Thread.sleep(20);
        }
        if (addressed.equals(journal)) {
            receiver.receive(origin, batch);
        }
    }

    Bank.Books audit(boolean deep) throws Exception {
        long least = journal.acknowledged();
        return journal.checked(group().call(new Bank.Audit(deep)).get(), least);
    }

    void awaitDelivery(Bank.Books books) throws Exception {
        for (Subscription subscription : subscriptions) {
            if (subscription.ended().isDone()) {
                subscription.ended().get();
                throw new IllegalStateException("a subscription to " + name + " has ended");
            }
        }
        String booking = "booking " + books.serial() + " of " + name;
        Patience.await(booking + " at the client's listener", () -> listener.hasReached(books));
        if (!receiversHang.getAsBoolean()) {
            Patience.await(booking + " at the leader's receiver", () -> ofLeader.delivered() >= books.serial());
            Patience.await(booking + " at the party's receiver", () -> ofParty.delivered() >= books.serial());
        }
    }
}
