package io.concordat.node.internal.forming;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.config.Settings;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.AddressOverrides;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.Invitations;
import io.concordat.node.internal.directory.DryRun;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Invitations#join}. The new keys are durable before the cluster enrols them, so the token is
 * never used up for keys that a crash has lost.
 */
public final class JoinAttempt {
    /** Marks a directory whose keys an attempt has drawn. No other files are ever taken over or deleted. */
    private static final String BEGUN = "joining";

    private static final List<String> WRITTEN =
            List.of(BEGUN, NodeFile.KEY_FILE, ClientFile.NAME, EpochsFile.NAME, ClusterFile.NAME, NodeFile.NAME);

    private static final Duration POLL = Duration.ofMillis(400);

    private final TokenContents token;
    private final Path directory;
    private final Duration timeout;
    private final int node;
    private @Nullable TlsCertificates certificates;

    public JoinAttempt(TokenContents token, Path directory, Duration timeout) {
        this.token = token;
        this.directory = directory;
        this.timeout = timeout;
        this.node = token.invitation().node();
    }

    public ClusterMember run(Map<String, String> settings) throws IOException {
        try {
            JoinSettings chosen = JoinSettings.of(settings);
            certificates = chosen.certificates();
            Settings own = chosen.fitting(token.configuration());
            AddressOverrides.read(directory);
            boolean existed = Files.exists(directory);
            boolean resumed = begin();
            NewMember member = keys(own);
            EpochHistory history = resumed ? enrolled(member) : null;
            try {
                history = history == null ? enrol(member) : history;
            } catch (ClientException e) {
                if (!resumed && e.code() != ErrorCode.TIMEOUT) {
                    undo(existed);
                }
                throw e;
            }
            finish(member, history, resumed);
            return history.roster().member(node).orElseThrow();
        } catch (ConfigRefused e) {
            throw new ClientException(
                    e.code(), String.valueOf(e.asIllegalArgument().getMessage()));
        }
    }

    private void finish(NewMember member, EpochHistory history, boolean resumed) throws IOException {
        try {
            // Root may have prepared mount points for the data.
            Owner.of(directory).giveTree(directory.resolve(NodeFile.DATA));
            if (Files.notExists(directory.resolve(NodeFile.NAME)) || !resumed) {
                NewHome.join(directory, token.first(), history, member);
            }
            PortableFiles.deleteIfExists(directory.resolve(BEGUN));
        } catch (IOException e) {
            throw StorageException.failed(
                    Advice.with(
                            "node " + node + " is enrolled, but " + directory + " is not finished: "
                                    + FileErrors.describe(e) + FileErrors.ownership(e),
                            "Keep the keys in it. When the cause is corrected, join again with the same token."),
                    e);
        }
    }

    /** Checks what {@link #finish} will write, while the token can still be used elsewhere. */
    private void check() throws IOException {
        DryRun run = new DryRun();
        // The epochs hold the whole configuration, so no other file is much larger.
        long bytes = 2L * EpochsFile.text(token.history()).length();
        for (String name : WRITTEN) {
            run.write(directory.resolve(name), bytes);
        }
        run.write(directory.resolve(NodeFile.DATA).resolve("IDENTITY"), 0);
        run.requireSpace("Free that space, and join again.");
    }

    /** Returns whether an earlier attempt for this node has begun here. */
    private boolean begin() throws IOException {
        Path mark = directory.resolve(BEGUN);
        String whose = token.first().id().toHex() + " " + node + "\n";
        if (Files.isRegularFile(mark)) {
            if (Files.size(mark) == 0 && Files.notExists(directory.resolve(NodeFile.NAME))) {
                Files.writeString(mark, whose);
            }
            if (Files.size(mark) == whose.length() && Files.readString(mark).equals(whose)) {
                return true;
            }
        }
        if (Files.exists(directory.resolve(NodeFile.NAME))) {
            throw ConfigRefused.usage(
                    directory + " is not empty: it is the directory of a node; nothing was touched",
                    "`concordat node " + directory + "` to start that node, or an empty directory for a new one");
        }
        if (hasBegunIn(directory)) {
            throw ConfigRefused.usage(
                    directory + " is not empty: a join with the token of another node has begun there;"
                            + " nothing was touched",
                    "that token again, or an emptied directory if that node was removed");
        }
        if (Files.exists(directory) && !(Files.isDirectory(directory) && isUnused())) {
            throw ConfigRefused.usage(directory + " is not empty; nothing was touched", "a new or empty directory");
        }
        DurableFiles.createDirectories(directory);
        check();
        Files.writeString(mark, whose);
        Owner.inherit(mark);
        DurableFiles.sync(mark);
        DurableFiles.sync(directory);
        return false;
    }

    /** Whether an attempt is under way in {@code directory}, or was interrupted. */
    static boolean hasBegunIn(Path directory) {
        return directory.resolve(BEGUN).toFile().length() > 0;
    }

    /** A volume may be mounted for the data, and the members may have addresses that the token does not know. */
    private boolean isUnused() throws IOException {
        Path data = directory.resolve(NodeFile.DATA);
        if (Files.exists(data, LinkOption.NOFOLLOW_LINKS)
                && !(Files.isDirectory(data) && DataDirectory.isEmpty(data))) {
            return false;
        }
        return FormingDirectory.onlyWaits(directory)
                || Volume.list(directory).stream()
                        .allMatch(entry -> entry.endsWith(NodeFile.DATA) || entry.endsWith(AddressOverrides.NAME));
    }

    private NewMember keys(Settings own) throws IOException {
        SecureRandom random = new SecureRandom();
        Path key = directory.resolve(NodeFile.KEY_FILE);
        Path client = directory.resolve(ClientFile.NAME);
        if (isMissing(key)) {
            Ed25519Key.generate(random).write(key);
        }
        if (isMissing(client)) {
            SecretFile.create(client, new ClientFile(Ed25519Key.generate(random), false).write());
        }
        Owner.inherit(key);
        Owner.inherit(client);
        DurableFiles.sync(directory);
        return new NewMember(node, Ed25519Key.read(key), ClientFile.read(client), own);
    }

    /** Deletes the empty file that a crash may leave. */
    private static boolean isMissing(Path file) throws IOException {
        return Files.notExists(file) || (Files.size(file) == 0 && PortableFiles.deleteIfExists(file));
    }

    private void undo(boolean existed) throws IOException {
        for (String name : new String[] {NodeFile.KEY_FILE, ClientFile.NAME, BEGUN}) {
            PortableFiles.delete(directory.resolve(name));
        }
        if (!existed) {
            PortableFiles.delete(directory);
        }
    }

    /** The change revokes the key of the token. So only the new client key can see its result. */
    private EpochHistory enrol(NewMember member) {
        AtomicBoolean proposed = new AtomicBoolean();
        try (ConcordatAdmin invited = connect(new ClientFile(token.key(), false))) {
            CompletableFuture<Configuration> change = invited.changes()
                    .change(
                            next -> {
                                Configuration joined = joined(next, member);
                                proposed.set(true);
                                return joined;
                            },
                            timeout);
            while (true) {
                Futures.await(change, POLL);
                boolean ended = change.isDone();
                EpochHistory history = proposed.get() ? enrolled(member) : null;
                if (history != null) {
                    return history;
                }
                if (ended) {
                    throw failure(change);
                }
            }
        }
    }

    private Configuration joined(Configuration next, NewMember member) {
        if (isEnrolled(next, member)) {
            return next;
        }
        if (Invitation.of(next, token.key().publicKey()).isEmpty()) {
            throw new ClientException(ErrorCode.WRONG_IDENTITY, "the key of the token is not enrolled");
        }
        return token.invitation()
                .joined(next, member.key().publicKey(), client(member).key().publicKey());
    }

    private ClientException failure(CompletableFuture<Configuration> change) {
        try {
            change.join();
            return new ClientException(ErrorCode.TIMEOUT, "the keys are enrolled, but no member answers; join again");
        } catch (CompletionException e) {
            if (!(Futures.cause(e) instanceof ClientException cause)) {
                throw e;
            }
            // A refusal of a certificate has its own advice, and says nothing about the token.
            if (cause.code() != ErrorCode.WRONG_IDENTITY || Advice.isIn(String.valueOf(cause.getMessage()))) {
                return cause;
            }
            // The clocks of the members decide, and this one may differ.
            String why = String.valueOf(cause.getMessage()).contains(Invitation.EXPIRED)
                    ? Invitation.EXPIRED + token.expires()
                    : "was used already, or withdrawn";
            return new ClientException(
                    ErrorCode.WRONG_IDENTITY,
                    "the token for node " + node + " " + why + "; `member add` prints a new one");
        }
    }

    /** The epochs up to one in which {@code member} has its keys; null if no node proves such an epoch. */
    private @Nullable EpochHistory enrolled(NewMember member) {
        try (ConcordatAdmin own = connect(client(member))) {
            Futures.await(own.changes().refresh(timeout), timeout);
            EpochHistory history = own.history();
            Configuration newest = history.configuration();
            return newest != null && isEnrolled(newest, member) ? history : null;
        }
    }

    private boolean isEnrolled(Configuration configuration, NewMember member) {
        return configuration
                .roster()
                .member(node)
                .filter(found -> found.key().equals(member.key().publicKey()))
                .isPresent();
    }

    private static ClientFile client(NewMember member) {
        return Objects.requireNonNull(member.client());
    }

    private ConcordatAdmin connect(ClientFile identity) {
        return ConcordatAdmin.of(
                KnownCluster.addressedBy(directory, token.first(), token.history()),
                new ClientIdentity(identity, certificates),
                timeout);
    }
}
