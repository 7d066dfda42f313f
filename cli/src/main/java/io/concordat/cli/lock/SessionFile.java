package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.Arguments;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.files.FileErrors;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.platform.internal.Owner;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code DIR/sessions/ID}, mode 0600, of a session that holds locks after the command that opened it has
 * ended. Its nonce renews the session. The session expires {@code expiry} after the last command that named it: an hour
 * at least, unless the cluster grants less. If {@code DIR} is read-only, the file is in the user's state directory.
 */
record SessionFile(Path file, @Nullable Bytes nonce, Duration expiry) {
    private static final Duration SHORTEST = Duration.ofHours(1);
    /** Each command touches the file. It is kept for so long afterwards, or for the life of its session. */
    private static final Duration KEPT = Duration.ofDays(30);

    /** For a session that is not open yet. */
    static SessionFile create(Path cluster, Duration ttl) {
        Duration twice = ttl.multipliedBy(2);
        return new SessionFile(cluster.resolve("sessions"), null, twice.compareTo(SHORTEST) > 0 ? twice : SHORTEST);
    }

    /** Null when this cluster directory did not open the session: then it can be named, but not renewed. */
    static @Nullable SessionFile read(Path cluster, String id) {
        // The id is parsed, so that no path leads out of the directory.
        String name = LockCalls.owner(id).session().toHex();
        Path file = places(cluster.resolve("sessions")).stream()
                .map(place -> place.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
        if (file == null) {
            return null;
        }
        try {
            List<String> lines = Files.readAllLines(file);
            // Only the owner may set the time; other users can still use the session.
            boolean unused = file.toFile().setLastModified(System.currentTimeMillis());
            return new SessionFile(
                    file,
                    Bytes.fromHex(value(lines, "nonce")),
                    Duration.ofSeconds(Long.parseLong(value(lines, "life"))));
        } catch (IOException | IllegalArgumentException e) {
            throw CommandFailed.usage(
                    file + " is not a session's file: " + FileErrors.describe(e), "a file that `lock acquire` wrote");
        }
    }

    private static String value(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " = "))
                .map(line -> line.substring(key.length() + 3).replace("\"", ""))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no " + key));
    }

    CompletableFuture<ClientSession> open(ClientCore client, Duration timeout) {
        return nonce == null ? client.openSession(expiry, timeout) : client.openSession(nonce, expiry, timeout);
    }

    /** Refuses a lease that would end with its session. */
    static void requireLasts(ClientSession holder, Duration ttl) {
        if (ttl.compareTo(holder.timeToLive()) > 0) {
            throw CommandFailed.usage(
                    "the session expires after " + holder.timeToLive().toSeconds()
                            + " s without a command, and its locks with it (see limits.session-life-seconds)",
                    "a shorter --ttl, and renew more often");
        }
    }

    private static List<Path> places(Path sessions) {
        String state = Arguments.variable("XDG_STATE_HOME");
        String home = Arguments.variable("HOME");
        String own = state.isEmpty() && !home.isEmpty() ? home + "/.local/state" : state;
        return own.startsWith("/") && Arguments.isText(own)
                ? List.of(sessions, Arguments.path(own).resolve("concordat/sessions"))
                : List.of(sessions);
    }

    void write(ClientSession opened) {
        long life = opened.timeToLive().toSeconds();
        String text = "# A session that holds locks. This file and client.toml are enough to renew it.\n" + "nonce = \""
                + opened.nonce().toHex() + "\"\nlife = " + life + "\n";
        List<String> causes = new ArrayList<>();
        for (Path sessions : places(file)) {
            try {
                Owner.inheritWithinCluster(Files.createDirectories(sessions));
                deleteExpired(sessions);
                Path stored = sessions.resolve(opened.id().toHex());
                SecretFile.create(stored, text);
                Owner.inherit(stored);
                return;
            } catch (IOException e) {
                causes.add(FileErrors.describe(e));
            }
        }
        Output.say("note: the session cannot be stored (" + String.join("; ", causes) + "). It ends with its locks in "
                + life + " s, also if they are renewed. Set XDG_STATE_HOME to a writable directory.");
    }

    private static void deleteExpired(Path sessions) throws IOException {
        for (Path file : Volume.list(sessions)) {
            Duration idle = Duration.between(Files.getLastModifiedTime(file).toInstant(), Instant.now());
            if (idle.compareTo(KEPT) > 0 && idle.toSeconds() > lifeSeconds(file)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** 0 for a file that cannot be read. */
    private static long lifeSeconds(Path file) {
        try {
            return Long.parseLong(value(Files.readAllLines(file), "life"));
        } catch (IOException | IllegalArgumentException e) {
            return 0;
        }
    }
}
