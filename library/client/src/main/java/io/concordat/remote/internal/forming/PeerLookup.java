package io.concordat.remote.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.PathTarget;
import io.concordat.net.GuestTransport;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.handshake.GuestRefused;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that was found by its peers and its secret.
 *
 * @param identity the administrator that the secret stands for
 */
public record PeerLookup(FormingAnswer.Formed cluster, ClientFile identity) {
    /** A pipe can be read only once, and a node needs its secret both to form a cluster and to serve it. */
    private static final Map<Path, ClusterSecret> FROM_PIPES = new ConcurrentHashMap<>();

    private static final String WITHOUT_SECRET =
            "Check the secret. If it was revoked, connect with the file of a client, as with `--cluster DIR`.";

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Throws {@link ConfigRefused}. */
    public static ClusterSecret readSecret(Path file) {
        try {
            PathTarget.Kind kind = PathTarget.of(file).kind();
            if (kind == PathTarget.Kind.DIRECTORY) {
                throw new IOException(file + " is a directory");
            }
            ClusterSecret secret = FROM_PIPES.get(file);
            if (secret == null) {
                secret = ClusterSecret.read(file);
            }
            if (kind == PathTarget.Kind.STREAM) {
                FROM_PIPES.put(file, secret);
            }
            return secret;
        } catch (IOException e) {
            throw ConfigRefused.usage(
                    "no secret: " + FileErrors.describe(e),
                    "a file that is made by `(umask 077; openssl rand -hex 32 > secret)`");
        }
    }

    /** The future never fails: the lack of an answer is an {@link FormingAnswer.None}. */
    public static CompletableFuture<FormingAnswer> ask(GuestTransport transport, Peer peer, Question question) {
        InetSocketAddress address = InetSocketAddress.createUnresolved(
                peer.address().host(), peer.address().port());
        return transport
                .ask(address, question.encode())
                .handle((answer, failure) -> failure == null
                        ? decoded(answer)
                        : new FormingAnswer.None(
                                Objects.requireNonNullElse(failure.getMessage(), failure.toString()),
                                failure instanceof GuestRefused));
    }

    private static FormingAnswer decoded(Bytes answer) {
        try {
            return FormingAnswer.decode(answer);
        } catch (MalformedException e) {
            return new FormingAnswer.None("its answer cannot be read: " + e.getMessage(), false);
        }
    }

    /**
     * Asks until a peer has a cluster. Throws {@link ConfigRefused} for a wrong list or file, and {@link
     * ClientException}: WRONG_IDENTITY if the peers that answer refuse the secret, NO_QUORUM after {@code timeout}.
     */
    public static PeerLookup find(
            String peers, Path secretFile, @Nullable TlsCertificates certificates, Duration timeout) {
        List<Peer> all = Peer.parseList(peers);
        ClusterSecret secret = readSecret(secretFile);
        Map<Peer, FormingAnswer> answers = new ConcurrentHashMap<>();
        CompletableFuture<FormingAnswer.Formed> found = new CompletableFuture<>();
        try (GuestTransport transport =
                new GuestTransport(secret, Ed25519Key.generate(new SecureRandom()), certificates)) {
            // Not earlier: a busy machine takes seconds to load the classes of TLS.
            long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
            while (true) {
                CompletableFuture<?> round = CompletableFuture.allOf(all.stream()
                        .map(peer -> ask(transport, peer, new Question("", peer.name(), false))
                                .thenAccept(answer -> {
                                    if (answer instanceof FormingAnswer.Formed formed) {
                                        found.complete(formed);
                                    } else {
                                        answers.put(peer, answer);
                                    }
                                }))
                        .toArray(CompletableFuture<?>[]::new));
                await(CompletableFuture.anyOf(found, round), deadline - System.nanoTime());
                boolean refused =
                        answers.values().stream().anyMatch(a -> a instanceof FormingAnswer.None no && no.refused())
                                && answers.values().stream().noneMatch(FormingAnswer.Empty.class::isInstance);
                if (!refused) {
                    await(found, Math.min(PAUSE_NANOS, deadline - System.nanoTime()));
                }
                if (found.isDone()) {
                    FormingAnswer.Formed cluster = found.join();
                    return new PeerLookup(
                            cluster,
                            new ClientFile(
                                    cluster.reading(secret)
                                            .administrator(cluster.first().id()),
                                    true));
                } else if (refused || deadline - System.nanoTime() <= 0) {
                    String why = "no cluster was found: " + reasons(all, answers);
                    throw refused
                            ? new ClientException(
                                    ErrorCode.WRONG_IDENTITY, Advice.isIn(why) ? why : Advice.with(why, WITHOUT_SECRET))
                            : new ClientException(ErrorCode.NO_QUORUM, why);
                }
            }
        }
    }

    private static String reasons(List<Peer> all, Map<Peer, FormingAnswer> answers) {
        return all.stream()
                .map(peer -> peer + ": "
                        + (answers.getOrDefault(peer, new FormingAnswer.None("no answer", false))
                                        instanceof FormingAnswer.None none
                                ? none.reason()
                                : "it waits for the other founders"))
                .collect(Collectors.joining("; "));
    }

    private static void await(CompletableFuture<?> future, long nanos) {
        try {
            future.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException(ErrorCode.NO_QUORUM, "the search for the cluster was interrupted");
        }
    }
}
