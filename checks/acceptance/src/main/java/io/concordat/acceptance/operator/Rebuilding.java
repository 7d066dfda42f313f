package io.concordat.acceptance.operator;

import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Backups, and the procedures that begin a new cluster with the data of the old one. */
final class Rebuilding {
    /** @param bookings how many each group must have after a restore */
    private record Backup(Map<Branch, Long> bookings, List<Journal> journals, List<Versions.Version> versions) {}

    private final Site site;
    private final Tellers tellers;
    private final Membership membership;
    private final Path file;
    private volatile @Nullable Backup backup;

    Rebuilding(Site site, Tellers tellers, Membership membership) {
        this.site = site;
        this.tellers = tellers;
        this.membership = membership;
        file = site.work.resolve("backup");
    }

    Backup backUp() throws Exception {
        Map<Branch, Long> bookings = new HashMap<>();
        site.branches
                .open()
                .forEach(branch -> bookings.put(branch, branch.journal().acknowledged()));
        Backup taken = new Backup(bookings, journals(), site.versions.all());
        site.command("backup " + file);
        site.shell.offline("verify " + file + " --keys " + site.directory().resolve("cluster.toml"));
        site.withMachines("inspect state " + file + " --map accounts");
        // A group that was created or removed meanwhile may or may not be in the file.
        backup = site.shell.isOverlapping() && site.configuration().groups().size() != bookings.size() + 1
                ? null
                : taken;
        return taken;
    }

    private List<Journal> journals() {
        return site.branches.open().stream().map(Branch::journal).toList();
    }

    /** Restores the last backup if it has the present groups and versions, and otherwise a new one. */
    void restore(int choice) throws Exception {
        Backup last = backup;
        Backup source = last != null
                        && last.journals().equals(journals())
                        && last.versions().equals(site.versions.all())
                ? last
                : backUp();
        tellers.pauseFor(() -> {
            site.stopAll();
            for (Member member : site.members()) {
                site.destroy(member);
            }
            site.useNewDirectory();
            site.shell.offline("restore " + file + " " + site.directory() + " --host 127.0.0.1 --base-port "
                    + site.firstPort + site.localSettings + (choice % 4 == 3 ? " --protocol pbft --nodes 4" : ""));
            site.registerFirst((int) IntStream.iterate(1, id -> id + 1)
                    .takeWhile(id -> Files.exists(site.directory().resolve("node-" + id)))
                    .count());
            begin(source.bookings());
        });
        growToThree(choice);
    }

    /** Every third recovery goes back to just before a payment. */
    void recover(int choice) throws Exception {
        tellers.pauseFor(() -> {
            Member survivor = site.claim(choice);
            Branch bank = site.branches.bank;
            Map<Branch, Long> bookings = bookingsOf(survivor);
            long unwanted = Long.MAX_VALUE;
            String until = "";
            if (choice % 3 == 0) {
                unwanted = bank.group()
                        .call(new Bank.Payment(site.newName("unwanted"), 1, 2, 3, 0))
                        .get();
                until = " --until " + Branches.BANK + "@"
                        + (booksAt(survivor, bank).lastIndex() - 1);
            }
            site.stopAll();
            for (Member other : site.members()) {
                if (!other.equals(survivor)) {
                    site.destroy(other);
                }
            }
            site.shell.offline("verify " + survivor.home);
            site.withMachines("recover " + survivor.home + " --yes" + until);
            begin(bookings);
            if (bank.audit(false).restoredAt() >= unwanted) {
                site.findings.fault("until", "the recovery has kept booking " + unwanted);
            }
        });
        growToThree(choice);
    }

    private Map<Branch, Long> bookingsOf(Member member) throws Exception {
        Map<Branch, Long> bookings = new HashMap<>();
        for (Branch branch : site.branches.open()) {
            bookings.put(branch, booksAt(member, branch).serial());
        }
        return bookings;
    }

    /** What the member itself has executed, once it has caught up. */
    private static Bank.Books booksAt(Member member, Branch branch) throws Exception {
        long least = branch.audit(false).serial();
        Node node = Objects.requireNonNull(member.node);
        TypedGroup<Bank.Request, Object> own =
                node.group(branch.name, Bank.CODEC).within(Patience.LIMIT);
        return branch.journal()
                .checked(
                        own.callStale(new Bank.Audit(false), branch.group().position())
                                .get(),
                        least);
    }

    /** Starts a new cluster, which must have so many bookings. Listeners and receivers continue where they were. */
    void begin(Map<Branch, Long> bookings) throws Exception {
        backup = null;
        for (Member member : site.members()) {
            site.start(member);
        }
        site.awaitReady();
        site.branches.connect(site.directory());
        for (Map.Entry<Branch, Long> least : bookings.entrySet()) {
            Branch branch = least.getKey();
            branch.use(site.branches.client());
            long kept = branch.group().call(new Bank.Audit(false)).get().restoredAt();
            if (kept < least.getValue()) {
                site.findings.fault(
                        "lost", branch.name + " has kept " + kept + " of " + least.getValue() + " bookings");
            }
            branch.continueAfter(kept);
            branch.audit(true);
            site.branches.open(branch);
        }
        site.serve();
    }

    private void growToThree(int choice) throws Exception {
        while (site.members().size() < 3) {
            membership.add(true, choice);
        }
    }
}
