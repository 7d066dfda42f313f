package io.concordat.acceptance.operator;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.error.ErrorCode;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;

/** Sets a cluster up, and performs single procedures on it. */
final class Operator {
    private static final int ENTRIES_PER_FILL = 300;
    private static final String PADDING = "x".repeat(190_000);

    private final Site site;
    private final Tellers tellers;
    private final Upkeep upkeep;
    private final Membership membership;
    private final Administration administration;
    private final Rebuilding rebuilding;

    Operator(Site site, Tellers tellers, ExecutorService threads) {
        this.site = site;
        this.tellers = tellers;
        upkeep = new Upkeep(site, threads);
        membership = new Membership(site);
        administration = new Administration(site, tellers);
        rebuilding = new Rebuilding(site, tellers, membership);
    }

    void setUp(Set<Plan.Option> options) throws Exception {
        boolean pbft = options.contains(Plan.Option.PBFT);
        int nodes = pbft ? 4 : 3;
        site.shell.offline("init " + site.directory() + " --protocol " + (pbft ? "pbft" : "raft") + " --nodes " + nodes
                + " --base-port " + site.firstPort + " --group " + Branches.BANK + site.localSettings
                + " --set limits.state-bytes=64MiB --set pbft.checkpoint-interval=16"
                + " --set tls=" + options.contains(Plan.Option.TLS)
                + (options.contains(Plan.Option.OFTEN) ? " --set snapshot.every-commands=40" : ""));
        site.registerFirst(nodes);
        if (options.contains(Plan.Option.LINK)) {
            for (Member member : site.members()) {
                Files.createSymbolicLink(
                        member.data().resolve("stores"),
                        Files.createDirectory(site.work.resolve(site.newName("volume"))));
            }
        }
        rebuilding.begin(Map.of(site.branches.bank, 0L));
        administration.replaceSecret();
        for (int fill = 0; fill < (options.contains(Plan.Option.LARGE) ? 20 : 1); fill++) {
            site.branches
                    .bank
                    .group()
                    .call(new Bank.Fill(fill * ENTRIES_PER_FILL, ENTRIES_PER_FILL, ""))
                    .get();
        }
    }

    void perform(Plan.Action action) throws Exception {
        int choice = action.choice();
        switch (action.procedure()) {
            case RESTART -> upkeep.restart(choice);
            case RESTART_ALL -> upkeep.restartAll(choice % 2 == 1);
            case AWAY -> {
                site.bringBack();
                site.sendAway(choice);
            }
            case BACK -> site.bringBack();
            case WIPE -> upkeep.replaceDisk(choice);
            case COPY -> upkeep.copy(choice);
            case LOG_STORE -> upkeep.changeLogStore(choice);
            case INSPECT -> upkeep.inspect(choice);
            case ADD -> membership.grow(true, choice);
            case REPLICA -> membership.grow(false, choice);
            case REMOVE -> membership.remove(choice);
            case REPLACE -> membership.replace(choice);
            case SUCCEED -> membership.succeed(choice);
            case PROTOCOL -> membership.switchProtocol(choice);
            case VERSION -> upkeep.upgrade(false);
            case TO_DISK -> upkeep.upgrade(true);
            case PRUNE -> upkeep.pruneVersions();
            case RESTORE -> rebuilding.restore(choice);
            case RECOVER -> rebuilding.recover(choice);
            case SET -> administration.changeSetting(choice);
            case KEY -> administration.addKey(choice);
            case ROTATE -> membership.rotateKey(choice);
            case MOVE -> membership.move(choice);
            case LEAD -> site.command("leader transfer --group " + Branches.BANK);
            case CREATE -> administration.createGroup(choice);
            case DROP -> administration.removeGroup(choice);
            case SNAPSHOT -> administration.saveSnapshot();
            case PURGE -> administration.purge();
            case BACKUP -> rebuilding.backUp();
            case PAD -> pad(choice);
            case IDLE -> tellers.idleFor(2 + choice % 3);
            case HANG -> site.branches.hangFor(2 + choice % 3);
            case THROW -> failACommand();
            case BLINK -> site.blinkAfter(1 + choice * choice / 2);
        }
        site.findings.count(Plan.word(action.procedure()));
    }

    /** Makes the log longer, and replaces entries of the state. */
    private void pad(int choice) throws Exception {
        for (int i = 0; i < 3; i++) {
            site.transfers.wrote(PADDING.length());
            site.branches.bank.group().call(new Bank.Fill(choice, 10, PADDING)).get();
        }
    }

    /** The other checks notice if any of its writes has stayed. */
    private void failACommand() throws InterruptedException {
        try {
            long serial = site.branches
                    .bank
                    .group()
                    .call(new Bank.Payment("negative", 1, 2, -1, 9))
                    .get();
            site.findings.fault("call", "a negative amount has become booking " + serial);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof OutcomeException failure
                    && failure.outcome() instanceof Outcome.Refused refused
                    && refused.code().equals(ErrorCode.FAILED.name()))) {
                site.findings.fault("call", "a negative amount has ended with " + e.getCause());
            }
        }
    }
}
