package io.concordat.node.internal.forming;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.client.ClientException;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.text.internal.Logs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes a learner a voter when it has caught up, if its token allowed that. It continues after a restart. */
public final class SelfPromotion implements AutoCloseable {
    private static final Logger LOG = Logs.of(SelfPromotion.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 1_000;

    private final ConcordatAdmin admin;
    private final ClientFile identity;
    private final Invitation invitation;
    private final Thread thread = new OwnedThreads().create("concordat-promotion", this::run);

    private SelfPromotion(ConcordatAdmin admin, ClientFile identity, Invitation invitation) {
        this.admin = admin;
        this.identity = identity;
        this.invitation = invitation;
    }

    /** Null if {@code node} has no such right. */
    public static @Nullable SelfPromotion start(
            int node, Path home, ClusterFile first, EpochHistory history, @Nullable TlsCertificates certificates) {
        Configuration newest = history.configuration();
        Invitation right = new Invitation(node, 0, true);
        if (newest == null
                || newest.clients().stream().noneMatch(client -> client.equals(right.enrolled(client.key())))) {
            return null;
        }
        try {
            ClientFile identity = ClientFile.read(home.resolve(ClientFile.NAME));
            SelfPromotion promotion = new SelfPromotion(
                    ConcordatAdmin.of(
                            KnownCluster.addressedBy(home, first, history),
                            new ClientIdentity(identity, certificates),
                            ATTEMPT),
                    identity,
                    right);
            promotion.thread.start();
            return promotion;
        } catch (ConfigRefused e) {
            LOG.warn("Node {} cannot promote itself: {}. Use `concordat member promote`.", node, e.getMessage());
            return null;
        }
    }

    public boolean isTrying() {
        return thread.isAlive();
    }

    private void run() {
        try (admin) {
            String said = "";
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    admin.change(next -> hasRight(next) ? invitation.promoted(next) : next);
                    return;
                } catch (ClientException e) {
                    Configuration newest = admin.history().configuration();
                    if (newest != null && !hasRight(newest)) {
                        return;
                    }
                    if (!said.equals(e.code().name()) && !Thread.currentThread().isInterrupted()) {
                        LOG.info(
                                "Node {} is not a voter yet, and will try again to promote itself: {}",
                                invitation.node(),
                                e.getMessage());
                    }
                    said = e.code().name();
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasRight(Configuration configuration) {
        return Invitation.of(configuration, identity.key().publicKey()).isPresent();
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
