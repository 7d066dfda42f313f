package io.concordat.cli.backup;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Confirmation;
import io.concordat.cli.internal.Output;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.CopiedLogs;
import io.concordat.node.internal.directory.Leftovers;
import io.concordat.node.internal.founding.FounderDirectory;
import io.concordat.node.internal.json.Json;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives up files that Concordat keeps until an operator decides. */
@Command(
        name = "discard",
        description = "Give up files that a directory keeps until you decide. Each command checks the directory first."
                + " It asks before it deletes data, and moves other files into a folder .discarded-N there.",
        footer = {"", "Examples:", "  concordat discard other-log my/node-1", "  concordat discard epochs clients/shop"
        })
public final class DiscardCommands {
    /** The directory, and where the result goes. */
    static final class Target {
        @Parameters(paramLabel = "DIR", description = "The directory.")
        private Path home = Path.of("");

        @Mixin
        private Output output = new Output();
    }

    /** For a command that deletes data. */
    static final class Consent {
        @Option(names = "--yes", description = "Do not ask for confirmation.")
        private boolean yes;
    }

    @Command(
            name = "other-log",
            description = "Give up what a stopped member keeps for another data directory. That is its checkpoints,"
                    + " which go with the next snapshot, and the stores of groups that this log does not have. The"
                    + " member then serves without waiting for the others to confirm its log.")
    void otherLog(@Mixin Target target, @Mixin Consent consent) throws Exception {
        Leftovers member = new Leftovers(target.home);
        List<Path> files;
        try (AutoCloseable unused = member.lock()) {
            files = member.ofOtherLog();
            requireConsent(
                    files,
                    "The other log can never be started again. If this data/ is an older copy, the newer data is lost",
                    consent);
        }
        // The list goes last, so that an interrupted command can be repeated.
        if (member.listsOtherLog()) {
            CopiedLogs.accept(target.home);
        }
        try (AutoCloseable unused = member.lock()) {
            delete(files, target);
        }
    }

    @Command(
            name = "epochs",
            description = "Let a client or a stopped member forget changes of the cluster that were made on another"
                    + " log. A member keeps those in its data directory.")
    void epochs(@Mixin Target target) throws Exception {
        Path home = withClusterFile(target.home);
        if (Files.notExists(home.resolve(NodeFile.NAME))) {
            report(moveAside(existing(home, EpochsFile.NAME), home), target);
            return;
        }
        Leftovers member = new Leftovers(home);
        try (AutoCloseable unused = member.lock()) {
            List<Path> moved = moveAside(member.epochs(), home);
            for (Path own : moved.isEmpty() ? moved : existing(home.resolve(NodeFile.DATA), EpochsFile.NAME)) {
                DurableFiles.copy(own, home.resolve(EpochsFile.NAME));
            }
            report(moved, target);
        }
    }

    @Command(
            name = "differing-state",
            description = "Delete the states that repairs of a stopped member have set aside.")
    void differingState(@Mixin Target target, @Mixin Consent consent) throws Exception {
        Leftovers member = new Leftovers(target.home);
        try (AutoCloseable unused = member.lock()) {
            delete(member.differingStates(), "You can no longer find out how the state has differed", target, consent);
        }
    }

    @Command(name = "history", description = "Delete the history of a member, which may be running.")
    void history(@Mixin Target target, @Mixin Consent consent) throws IOException {
        delete(new Leftovers(target.home).history(), "No backup contains the history", target, consent);
    }

    @Command(
            name = "identity",
            description = "Give up the IDENTITY of init or prepare, if it was copied over a member that has run.")
    void identity(@Mixin Target target) throws Exception {
        Leftovers member = new Leftovers(target.home);
        try (AutoCloseable unused = member.lock()) {
            report(moveAside(member.outdatedIdentity(), target.home), target);
        }
    }

    @Command(
            name = "founding",
            description = "Undo `found` in the directory of an administrator or a stopped founder, so that it can be"
                    + " repeated with other lines or settings. The keys stay.")
    void founding(@Mixin Target target) throws Exception {
        Path home = withClusterFile(target.home);
        boolean ofAdministrator =
                existing(home, NodeFile.KEY_FILE, "node-1").isEmpty() && Files.exists(home.resolve(ClientFile.ADMIN));
        if (!ofAdministrator && !new FounderDirectory(home).isPrepared()) {
            throw CommandFailed.usage(
                    home + " was not made by `concordat prepare`, so `found` could not restore it; nothing was touched",
                    "the directory of a founder or an administrator");
        }
        if (Files.isSymbolicLink(home.resolve(NodeFile.DATA))) {
            throw CommandFailed.usage(
                    home.resolve(NodeFile.DATA) + " is a link, and without it the node would leave its volume; nothing"
                            + " was touched",
                    "that you move the link aside, repeat this command, and link an empty directory before `found`");
        }
        if (!existing(home, EpochsFile.NAME, NodeFile.DATA + "/" + EpochsFile.NAME)
                .isEmpty()) {
            throw CommandFailed.usage(
                    "the cluster of " + home + " has served and was changed; nothing was touched",
                    "the directory of the party whose fingerprint differs");
        }
        if (Files.exists(home.resolve(NodeFile.DATA))) {
            new Leftovers(home).lock().close();
        }
        // cluster.toml goes last, so that an interrupted command can be repeated.
        report(moveAside(existing(home, NodeFile.NAME, NodeFile.DATA, ClusterFile.NAME), home), target);
    }

    private static Path withClusterFile(Path home) {
        if (Files.notExists(home.resolve(ClusterFile.NAME))) {
            throw CommandFailed.usage(
                    home + " has no " + ClusterFile.NAME, "the directory of a member or client, not its data/");
        }
        return home;
    }

    private static List<Path> existing(Path directory, String... names) {
        return Stream.of(names).map(directory::resolve).filter(Files::exists).toList();
    }

    private static void delete(List<Path> files, String loss, Target target, Consent consent) throws IOException {
        requireConsent(files, loss, consent);
        delete(files, target);
    }

    private static void requireConsent(List<Path> files, String loss, Consent consent) throws IOException {
        if (!files.isEmpty()
                && !consent.yes
                && !Confirmation.given("WARNING: " + loss + ". This deletes:\n" + lines("  ", files))) {
            throw CommandFailed.usage(
                    "the deletion was not confirmed, and nothing was changed. " + loss, "the answer yes, or --yes");
        }
    }

    private static void delete(List<Path> files, Target target) throws IOException {
        for (Path file : files) {
            DurableFiles.deleteTree(file);
            DurableFiles.sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        }
        report(files, target);
    }

    private static List<Path> moveAside(List<Path> files, Path home) throws IOException {
        if (!files.isEmpty()) {
            Path aside = Files.createTempDirectory(home, ".discarded-");
            for (Path file : files) {
                Files.move(file, aside.resolve(file.getFileName()));
                DurableFiles.sync(aside);
                DurableFiles.sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            }
            Output.say("note: the old files are in " + aside);
        }
        return files;
    }

    private static void report(List<Path> files, Target target) {
        target.output.result(
                Json.object("discarded", files.stream().map(Path::toString).toList()),
                files.isEmpty() ? "nothing to discard in " + target.home : lines("discarded ", files));
    }

    private static String lines(String start, List<Path> files) {
        return files.stream().map(file -> start + file).collect(Collectors.joining("\n"));
    }
}
