package io.concordat.gateway.internal.serve;

import io.concordat.change.internal.parts.GroupRegistry;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.TlsSettings;
import io.concordat.files.TokenFile;
import io.concordat.gateway.internal.json.CalledMachine;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.remote.internal.connection.KnownCluster;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The client that one token stands for. All connections with the token share its sessions, so their commands travel in
 * common bundles. Thread-safe.
 */
final class TokenCaller implements AutoCloseable {
    static final String ENDED = "the gateway is stopping, or the token was just revoked";
    private static final Duration SESSION = Duration.ofSeconds(60);

    /** The content of the token's file, to notice a change. */
    final String content;

    final String clusterId;
    private final byte[] hash;
    private final String firstGroup;
    private final ClusterConnection.Groups groups;
    private final Map<String, CompletableFuture<Target>> targets = new ConcurrentHashMap<>();

    /** A group and its machine. {@code label}: the name of the group, or of its type. */
    record Target(ClientGroup group, int number, String label, CalledMachine<?> machine) {
        /** After a removal, the name may stand for a group of another type. */
        private boolean isCurrent() {
            return group.client().group() == number && !group.client().known().hasRemoved(number);
        }
    }

    /** Connects with the first request. Throws {@link ConfigRefused}. */
    TokenCaller(TokenDirectory tokens, String name, String content, Duration timeout) {
        TokenFile token = TokenFile.parse(content, tokens.file(name).toString());
        Path client = tokens.clientOf(token);
        ClientFile found = ClientFile.read(client);
        if (!found.key().publicKey().equals(token.key())) {
            throw ConfigRefused.usage(
                    client + " has another key than the one that the token " + name + " stands for",
                    "revoke the token, and add a new one");
        }
        ClientIdentity identity =
                new ClientIdentity(found, TlsSettings.ofClient(client).forClient());
        KnownCluster cluster = KnownCluster.read(client.resolveSibling(ClusterFile.NAME));
        TlsSettings.refuseUnused(cluster.first(), identity.certificates());
        this.content = content;
        this.hash = token.sha256().toArray();
        this.clusterId = cluster.first().id().toHex();
        this.firstGroup = cluster.first().groups().get(0).name();
        this.groups = new ClusterConnection.Groups(cluster, identity, SESSION, timeout);
    }

    boolean has(byte[] hashOfToken) {
        return MessageDigest.isEqual(hash, hashOfToken);
    }

    boolean isClosed() {
        return groups.isClosed();
    }

    /** Never blocks. A name that is new to this client needs a question to the cluster, which {@code lookups} ask. */
    CompletableFuture<Target> target(String name, ServedMachines machines, Executor lookups) {
        CompletableFuture<Target> known = targets.get(name);
        if (known != null
                && (!known.isDone()
                        || (!known.isCompletedExceptionally() && known.join().isCurrent()))) {
            return known;
        }
        if (!machines.groups().containsKey(name) && (machines.types().isEmpty() || !GroupRegistry.isName(name))) {
            throw machines.lacks(name);
        }
        CompletableFuture<Target> asked = CompletableFuture.supplyAsync(() -> find(name, machines), lookups);
        targets.put(name, asked);
        CompletableFuture<?> unused = asked.whenComplete((found, failure) -> {
            if (failure != null) {
                targets.remove(name, asked);
            }
        });
        return asked;
    }

    private Target find(String name, ServedMachines machines) {
        ClientGroup group;
        try {
            group = groups.group(name);
        } catch (ConfigRefused e) {
            // Its message would list the other tenants.
            throw HttpProblem.refusal(404, ErrorCode.USAGE, "the cluster has no group '" + name + "'", "");
        } catch (IllegalStateException e) {
            throw isClosed() ? ended() : e;
        }
        int number = group.client().group();
        CalledMachine<?> own = machines.groups().get(name);
        if (own != null) {
            return new Target(group, number, name, own);
        }
        return Optional.ofNullable(group.client().known().newestConfiguration())
                .flatMap(newest -> newest.group(number).flatMap(newest::typeOf))
                .flatMap(type -> Optional.ofNullable(machines.types().get(type))
                        .map(machine -> new Target(group, number, type, machine)))
                .orElseThrow(() -> machines.lacks(name));
    }

    static HttpProblem ended() {
        return HttpProblem.refusal(503, ErrorCode.NOT_READY, ENDED, "");
    }

    void forgetRemovedGroups() {
        targets.values()
                .removeIf(each -> each.isDone()
                        && !each.isCompletedExceptionally()
                        && !each.join().isCurrent());
    }

    /** Whether a member reports that it can serve requests. It opens the client, so not on a thread of sockets. */
    CompletableFuture<Boolean> reachesCluster(Duration limit) {
        return groups.group(firstGroup).statuses(limit).thenApply(all -> all.stream()
                .anyMatch(MemberStatus::ready));
    }

    /** Ends its waiting calls and its subscriptions. Blocks for some seconds at most. */
    @Override
    public void close() {
        groups.close();
    }
}
