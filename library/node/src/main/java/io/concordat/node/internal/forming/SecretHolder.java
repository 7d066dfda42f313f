package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClientException;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.member.NetworkEpochs;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Question;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a running node does with the secret. It names its cluster to founders, joiners and clients that prove the
 * secret. If it has joined by itself, it becomes a voter when it has caught up, unless it is to stay a learner. It
 * sends {@link Reminders}, and stops as a {@link SecondCluster} if it gets one.
 */
public final class SecretHolder implements AutoCloseable {
    static final String REVOKED = "the cluster has revoked this secret, or was not formed with it";

    private static final Logger LOG = Logs.of(SecretHolder.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final NetworkEpochs epochs;
    private final ClusterFile first;
    private final Ed25519Key administrator;
    private final FormingProgress progress;
    private final OwnedThreads threads = new OwnedThreads();
    private final Reminders reminders;
    private final CompletableFuture<Reminder> superseded = new CompletableFuture<>();
    private volatile @Nullable Thread joining;

    private SecretHolder(NetworkEpochs epochs, ClusterSecret secret) {
        this.epochs = epochs;
        this.first = epochs.directory.epochs().first();
        this.administrator = secret.administrator(first.id());
        this.reminders = new Reminders(epochs, secret);
        this.progress = new FormingProgress("node " + epochs.self().node() + " is still a learner");
    }

    /** Null if the node has no secret. Call it before the transport starts. */
    public static @Nullable SecretHolder of(NetworkEpochs epochs) {
        String file = ConfigKeys.text(epochs.directory.own().settings(), FormSettings.SECRET_FILE);
        if (file.isEmpty()) {
            return null;
        }
        ClusterSecret read = FormingPlan.secret(file);
        ClusterSecret secret =
                new FormingAnswer.Formed(epochs.directory.epochs().first(), epochs.known()).reading(read);
        if (read.verbatim().filter(secret::equals).isPresent()) {
            LOG.warn(
                    "The secret of this cluster includes the byte order mark, the encoding or the line"
                            + " ends of {}, because release 0.3 read them as part of it. Copy that file byte for"
                            + " byte. If you save it in another way, it becomes a different secret.",
                    file);
        }
        SecretHolder holder = new SecretHolder(epochs, secret);
        if (holder.answer() instanceof FormingAnswer.None none && none.refused()) {
            LOG.warn("The secret in {} has no effect: {}. No node can join with it.", file, none.reason());
        }
        epochs.transport.serve(new GuestService(secret, holder::answer));
        return holder;
    }

    private Bytes answer(Bytes question) throws MalformedException {
        if (Reminder.isIn(question)) {
            Reminder reminder = Reminder.decode(question);
            if (answer() instanceof FormingAnswer.Formed
                    && SecondCluster.isShownBy(reminder, epochs.directory, epochs.newest())) {
                superseded.complete(reminder);
            }
            return Bytes.EMPTY;
        }
        Question.decode(question);
        return answer().encode();
    }

    private FormingAnswer answer() {
        EpochHistory history = epochs.known();
        if (history.epoch() > 0 && history.configuration() == null) {
            return new FormingAnswer.None("it is catching up", false);
        }
        FormingAnswer.Formed cluster = new FormingAnswer.Formed(first, history);
        return cluster.clients().stream().anyMatch(client -> client.key().equals(administrator.publicKey()))
                ? cluster
                : new FormingAnswer.None(REVOKED, true);
    }

    /** {@code stop} gets the reason, on a thread of its own, if this node turns out to have formed a second cluster. */
    public void watchForOtherClusters(Consumer<String> stop) {
        reminders.start();
        CompletableFuture<?> unused = superseded.thenAccept(reminder -> threads.create("concordat-stopping", () -> {
                    String reason = SecondCluster.reason(reminder, epochs.directory);
                    SecondCluster.note(reason, epochs.directory);
                    stop.accept(reason);
                })
                .start());
    }

    /** Continues a join in the background, also after a restart. */
    public void finishJoining() {
        Path marker = epochs.directory.home().resolve(FormingDirectory.JOINING);
        // `concordat join` writes a marker with content, and its token decides about the promotion.
        if (Files.exists(marker) && marker.toFile().length() == 0) {
            Thread thread = threads.create("concordat-joining", () -> promote(marker));
            joining = thread;
            thread.start();
        }
    }

    public boolean isJoining() {
        Thread thread = joining;
        return thread != null && thread.isAlive();
    }

    private void promote(Path marker) {
        int node = epochs.self().node();
        ClientIdentity identity =
                new ClientIdentity(new ClientFile(administrator, true), epochs.transport.certificates());
        try (ConcordatAdmin admin = ConcordatAdmin.of(
                KnownCluster.addressedBy(epochs.directory.home(), first, epochs.known()), identity, ATTEMPT)) {
            boolean stays = epochs.directory.own().settings().flag(FormSettings.LEARNER, false);
            while (!stays && isLearner(node) && !progress.isStopped()) {
                try {
                    progress.resultOf(admin.changes().promote(node, ATTEMPT));
                    LOG.info("node {} has caught up and is a voter now", node);
                    break;
                } catch (ClientException e) {
                    progress.waitsFor(String.valueOf(e.getMessage()));
                    progress.pause(PAUSE);
                }
            }
            if (!progress.isStopped()) {
                PortableFiles.deleteIfExists(marker);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Node {} has not finished joining: {}. See `concordat member ls`.", node, e.toString());
        }
    }

    private boolean isLearner(int node) {
        return !epochs.known().roster().member(node).map(ClusterMember::voter).orElse(true);
    }

    @Override
    public void close() {
        progress.stop();
        reminders.close();
        threads.awaitEnd(Duration.ofSeconds(10));
    }
}
