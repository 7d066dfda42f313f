package io.concordat.acceptance.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** The procedures that stop members to work on their files or their program. */
final class Upkeep {
    private static final String SEGMENTS = "log.store = \"segments\"\n";

    private interface Work {
        void on(Member stopped) throws Exception;
    }

    private final Site site;
    private final ExecutorService threads;

    Upkeep(Site site, ExecutorService threads) {
        this.site = site;
        this.threads = threads;
    }

    private void whileStopped(int choice, Work work) throws Exception {
        site.bringBack();
        Member member = site.claim(choice);
        site.stop(member);
        work.on(member);
        site.start(member);
    }

    void restart(int choice) throws Exception {
        whileStopped(choice, member -> {});
    }

    void changeLogStore(int choice) throws Exception {
        whileStopped(choice, member -> {
            Path file = member.home.resolve("node.toml");
            String text = Files.readString(file);
            Files.writeString(file, text.contains(SEGMENTS) ? text.replace(SEGMENTS, "") : text + SEGMENTS);
        });
    }

    /** The member continues on a copy of its directory, whose files are all new. */
    void copy(int choice) throws Exception {
        whileStopped(choice, member -> {
            Path copy = site.work.resolve("copy");
            Folders.copy(member.home, copy);
            Folders.delete(member.home);
            Files.move(copy, member.home);
        });
    }

    void replaceDisk(int choice) throws Exception {
        whileStopped(choice, member -> {
            Folders.delete(member.data());
            Files.createDirectory(member.data());
            site.transfers.expect(member.id);
        });
    }

    void restartAll(boolean atOnce) throws Exception {
        List<Member> all = site.running();
        if (atOnce) {
            List<Future<Member>> stops = all.stream()
                    .map(member -> threads.submit(() -> {
                        site.stop(member);
                        return member;
                    }))
                    .toList();
            for (Future<Member> stop : stops) {
                stop.get();
            }
        }
        for (Member member : all) {
            site.stop(member);
        }
        // After a restart, members no longer confirm the rules of epoch 0 to one that has missed its end.
        site.members().stream()
                .filter(member -> member.epochAtStop == 0)
                .forEach(member -> site.transfers.expect(member.id));
        for (Member member : all) {
            site.start(member);
        }
    }

    /** The member stays away afterwards. */
    void inspect(int choice) throws Exception {
        Member away = site.away();
        Member member = away == null ? site.sendAway(choice) : away;
        site.shell.offline("verify " + member.home);
        String rows = site.withMachines("inspect state " + member.home + " --group bank --map accounts -o json");
        long accounts = 0;
        long sum = 0;
        for (String row : rows.lines().filter(line -> line.startsWith("{")).toList()) {
            JsonNode balance = new ObjectMapper().readTree(row).path("decoded").path("value");
            accounts += balance.isNumber() ? 1 : 0;
            sum += balance.asLong();
        }
        if (accounts == 0 || sum != 0) {
            site.findings.fault("inspect", "the balances of " + member + " do not add up to 0: " + rows);
        }
        site.withMachines("inspect log " + member.home + " --grep payment-1 --replies");
        if (site.localSettings.contains("log.history")) {
            site.withMachines("inspect log " + site.claim(choice).home + " --history --grep payment-1");
        }
    }

    /** Every voter must have the new version, but a read replica may stay away. */
    void upgrade(boolean toDisk) throws Exception {
        Member away = site.away();
        if (away != null && site.votes(away)) {
            site.bringBack();
        }
        site.versions.add(toDisk);
        for (Member member : site.running()) {
            site.stop(member);
            site.start(member);
            site.awaitReady();
        }
        site.command("upgrade --strict");
        String answering = site.branches.bank.audit(false).version();
        if (Integer.parseInt(answering) != site.versions.newest().number()) {
            site.findings.fault("upgrade", "version " + answering + " answers after the upgrade");
        }
    }

    /** Later starts lack the old versions. */
    void pruneVersions() throws Exception {
        site.bringBack();
        site.command("snapshot save --all");
        site.versions.keepOnlyNewest();
    }
}
