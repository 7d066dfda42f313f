package io.concordat.acceptance.operator;

import io.concordat.services.lock.HeldLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What must hold after each step, and at the end of a run. */
final class Checks {
    private final Site site;
    private long fence;

    Checks(Site site) {
        this.site = site;
    }

    /** Waits until each running member, listener and receiver has every booking. */
    void allHaveCaughtUp(boolean deep) throws Exception {
        site.awaitReady();
        for (Branch branch : site.branches.open()) {
            Bank.Books books = branch.audit(deep);
            branch.awaitDelivery(books);
            if (branch.equals(site.branches.bank)) {
                for (Member member : site.running()) {
                    Patience.await(
                            "booking " + books.serial() + " at the listener of " + member,
                            () -> member.listener.hasReached(books));
                    site.transfers.caughtUp(member.id);
                }
            }
        }
    }

    /** The command itself fails if the hashes differ now. */
    void statesHaveNeverDiffered() throws Exception {
        String status = site.command("status -o json");
        if (status.contains("differedAt") || status.contains("stateDamaged")) {
            site.findings.fault("hashes", status);
        }
    }

    /** So each step has a booking and a repeat, however few calls the tellers have made during it. */
    void aRepeatGetsTheFirstReply() throws Exception {
        Branch bank = site.branches.bank;
        Bank.Payment payment = new Bank.Payment(site.newName("payment"), 1, 2, 3, 0);
        for (int attempt = 0; attempt < 2; attempt++) {
            site.transfers.wrote(Transfers.LOG_BYTES_PER_PAYMENT);
            bank.journal().replied(bank.group().call(payment).get(), payment.id());
        }
    }

    void fencesGrow() throws Exception {
        try (HeldLock held = site.branches.client().locks().acquire("vault", Patience.LIMIT)) {
            if (held.fence() <= fence) {
                site.findings.fault("fence", held.fence() + " follows " + fence);
            }
            fence = held.fence();
        }
    }

    void removedGroupsHaveNoStores() throws Exception {
        List<String> groups =
                site.branches.open().stream().map(branch -> branch.name).toList();
        for (Member member : site.running()) {
            Path stores = member.data().resolve("stores");
            if (Files.exists(stores)) {
                try (Stream<Path> all = Files.list(stores)) {
                    for (Path store : all.toList()) {
                        String name = store.getFileName().toString();
                        Patience.await("the deletion of " + store, () -> groups.contains(name) || !Files.exists(store));
                    }
                }
            }
        }
    }

    void stoppedMembersAreIntact() throws Exception {
        for (Member member : site.members()) {
            site.shell.offline("verify " + member.home);
        }
    }
}
