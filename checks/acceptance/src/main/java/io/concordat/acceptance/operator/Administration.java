package io.concordat.acceptance.operator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The procedures that concern settings, clients and groups. */
final class Administration {
    /** Other warnings of a purge concern only the log. */
    private static final Pattern INCOMPLETE = Pattern.compile("not purged|older checkpoint|not written every snapshot");

    private final Site site;
    private final Tellers tellers;
    private String secret = "";

    Administration(Site site, Tellers tellers) {
        this.site = site;
        this.tellers = tellers;
    }

    void changeSetting(int choice) throws Exception {
        List<String> settings = List.of(
                "limits.sessions " + (200_001 + choice),
                "snapshot.every-commands " + (20 + choice),
                "snapshot.every-commands 200000",
                "raft.lease " + (choice < 30),
                "pbft.checkpoint-interval " + (8 + choice / 4),
                "log.unexecuted-commands " + (1_000 + choice));
        site.command("config set " + settings.get(choice % settings.size()));
    }

    void addKey(int choice) throws Exception {
        String name = site.newName("key");
        site.command("client add --name " + name + " --group " + (choice % 2 == 0 ? "main" : Branches.BANK)
                + " --read counter/a --out " + site.work.resolve(name));
    }

    /** Two names take turns, so that each is used again after its removal. */
    void createGroup(int choice) throws Exception {
        Branch tenant = site.branches.named("tenant-" + choice % 2);
        // A member that is away may lack the type, so it must be present for the first group.
        if (site.branches.open().contains(tenant)
                || (site.configuration().types().isEmpty() && (site.away() != null || site.shell.isOverlapping()))) {
            return;
        }
        tenant.beginAgain();
        site.command("group create --type " + Branches.TYPE + " " + tenant.name);
        tenant.use(site.branches.client());
        site.branches.open(tenant);
    }

    void removeGroup(int choice) throws Exception {
        List<Branch> tenants = site.branches.open().stream()
                .filter(branch -> !branch.equals(site.branches.bank))
                .toList();
        if (!tenants.isEmpty()) {
            Branch tenant = tenants.get(choice % tenants.size());
            tellers.pauseFor(() -> site.branches.close(tenant));
            site.command("group remove --yes " + tenant.name);
        }
    }

    void saveSnapshot() throws Exception {
        site.command(site.away() == null && !site.shell.isOverlapping() ? "snapshot save --all" : "snapshot save");
    }

    /** Returns the secret that the bank had before. */
    String replaceSecret() throws Exception {
        String old = secret;
        secret = UUID.randomUUID().toString();
        site.branches.bank.group().call(new Bank.ReplaceSecret(secret)).get();
        return old;
    }

    /** A purge erases the value from the snapshots and stores of the members that it has found, or names a member. */
    void purge() throws Exception {
        if (!site.shell.isOverlapping()) {
            site.bringBack();
        } else if (site.away() != null) {
            return;
        }
        // Otherwise only the log might hold the value, or after a restore nothing.
        replaceSecret();
        site.command("snapshot save --group " + Branches.BANK);
        String old = replaceSecret();
        List<Member> members = site.members();
        boolean stored = !isErased(old, members);
        Shell.Result purge = site.shell.attempt("snapshot save --purge --timeout 60s --cluster " + site.directory());
        if (purge.exit() != 0 && !site.shell.isOverlapping()) {
            site.findings.fault("purge", purge.toString());
        } else if (purge.exit() == 0 && !INCOMPLETE.matcher(purge.text()).find()) {
            Patience.await("the erasure of " + old, () -> isErased(old, members));
            site.findings.count(stored ? "erasures" : "purges-of-nothing");
        }
    }

    private static boolean isErased(String value, List<Member> members) throws IOException, InterruptedException {
        Thread.sleep(300);
        for (Member member : members) {
            for (String part : List.of("snapshots", "stores")) {
                if (mayHold(member.data().resolve(part), value)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean mayHold(Path folder, String value) throws IOException {
        if (!Files.exists(folder)) {
            return false;
        }
        try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(value)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return true;
        }
    }
}
