package io.concordat.cli.change;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ClientNames;
import io.concordat.change.internal.MemberKeys;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.OutputDirectory;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.GeneratedKeys;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Writes the directory of a client, and enrols its key. The key is durable first: without its file it could only be
 * revoked. An attempt that was interrupted is continued with the same key.
 *
 * @param drawn the identity, unless an earlier attempt has left one
 */
record ClientEnrolment(String name, ClientFile drawn, Path directory, ClientRightOptions rights) {
    /** Holds the cluster, the name and the epoch of an attempt, until its key is known to be enrolled. */
    private static final String BEGUN = "enrolling";

    /** The enrolled key, and the epoch that has it. */
    record Done(Bytes key, long epoch) {}

    static boolean wasInterrupted(Path directory) {
        return Files.exists(directory.resolve(BEGUN));
    }

    Path file() {
        return directory.resolve(drawn.admin() ? ClientFile.ADMIN : ClientFile.NAME);
    }

    Done run(ConcordatAdmin admin) {
        try {
            Configuration present = admin.configuration();
            GeneratedKeys.requireAllowed(present);
            String attempt = admin.first().id().toHex() + " " + name + " ";
            boolean resumed = wasInterrupted(directory) && resumes(present, attempt);
            Bytes key = (resumed ? ClientFile.read(file()) : drawn).key().publicKey();
            requireFree(present, new EnrolledClient(name, key, drawn.admin()));
            if (!resumed) {
                OutputDirectory.fill(directory, () -> {
                    SecretFile.create(file(), drawn.write());
                    Files.writeString(
                            directory.resolve(ClusterFile.NAME), admin.first().write());
                    DurableFiles.replace(directory.resolve(BEGUN), attempt + present.epoch());
                    return directory;
                });
            }
            long epoch = enrol(admin, key, resumed);
            EpochsFile.write(directory, admin.history());
            Files.delete(directory.resolve(BEGUN));
            return new Done(key, epoch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A key that is not enrolled in a later epoch may have been revoked since, so it is never used again. */
    private boolean resumes(Configuration present, String attempt) throws IOException {
        String mark = Files.readString(directory.resolve(BEGUN));
        if (!mark.startsWith(attempt) || Files.notExists(file())) {
            throw CommandFailed.usage(
                    directory + " is not empty: another `client add` was interrupted there; nothing was touched",
                    "that command again, with its --name and --role, or another directory");
        }
        Bytes key = ClientFile.read(file()).key().publicKey();
        if (mark.equals(attempt + present.epoch())
                || present.clients().stream().anyMatch(client -> client.key().equals(key))) {
            return true;
        }
        undo();
        return false;
    }

    static String validName(String name) {
        if (!name.matches(ClientNames.CHOSEN)) {
            throw CommandFailed.usage(
                    "'" + name + "' cannot be the name of a client", "up to 63 letters, digits, . _ - @");
        }
        return name;
    }

    static boolean isCalled(EnrolledClient client, String nameOrKey) {
        return client.name().equals(nameOrKey) || client.key().toHex().equalsIgnoreCase(nameOrKey);
    }

    static void requireFree(Configuration present, EnrolledClient added) {
        String name = added.name();
        Bytes key = added.key();
        for (EnrolledClient client : present.clients()) {
            if (client.key().equals(key) && !client.equals(added)) {
                throw CommandFailed.usage(
                        "this key is enrolled already, as '" + client.name() + "'", "the line of a new directory");
            }
        }
        if (present.clients().stream()
                .anyMatch(client -> client.name().equals(name) && !client.key().equals(key))) {
            throw CommandFailed.usage(
                    "there is a client '" + name + "' already", "another name, `client rotate-key` or `client revoke`");
        }
        if (added.isOfSecret()
                || present.roster().members().stream().anyMatch(member -> MemberKeys.isOf(member, added))) {
            throw CommandFailed.usage(
                    "a key called '" + name + "' would be revoked with the "
                            + (added.isOfSecret() ? "secret" : "member"),
                    "another name");
        }
    }

    private long enrol(ConcordatAdmin admin, Bytes key, boolean resumed) throws IOException {
        try {
            EnrolledClient client = new EnrolledClient(name, key, drawn.admin());
            return rights.enrol(admin, client).epoch();
        } catch (ClientException | CommandFailed e) {
            if (e instanceof ClientException failed && failed.code() == ErrorCode.TIMEOUT) {
                throw CommandFailed.of(e)
                        .with(Map.of("file", file().toString()))
                        .next("Repeat the command with --name " + name + ": it continues with the same key.");
            }
            if (!resumed) {
                undo();
            }
            throw e;
        }
    }

    private void undo() throws IOException {
        for (Path each : List.of(
                directory.resolve(BEGUN),
                file(),
                directory.resolve(ClusterFile.NAME),
                directory.resolve(EpochsFile.NAME))) {
            Files.deleteIfExists(each);
        }
    }
}
