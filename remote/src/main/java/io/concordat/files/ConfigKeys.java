package io.concordat.files;

import static io.concordat.files.ConfigKey.Kind.BYTES;
import static io.concordat.files.ConfigKey.Kind.DURATION;
import static io.concordat.files.ConfigKey.Kind.FLAG;
import static io.concordat.files.ConfigKey.Kind.NUMBER;
import static io.concordat.files.ConfigKey.Kind.TEXT;
import static io.concordat.files.ConfigKey.Scope.CLUSTER;
import static io.concordat.files.ConfigKey.Scope.NODE;

import io.concordat.change.internal.GroupLimits;
import io.concordat.change.internal.LocalOverrides;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The registry of all configuration keys: what is not here is refused, what is here is documented. */
public final class ConfigKeys {
    /** Keys that stand for other parts of a configuration than its settings. */
    public static final List<String> OUTSIDE_SETTINGS = List.of("protocol", "services", "groups");

    /** Of a bundle's header, signature and frame. */
    private static final int BUNDLE_OVERHEAD = 512;

    private static final Limits USUAL = Limits.DEFAULTS;
    private static final List<ConfigKey> OF_A_NODE = List.of(
            ConfigKey.of(NODE, FLAG, "log.sync", "true")
                    .means("Whether a write is synced before it is acknowledged. With false, a power cut loses data."),
            ConfigKey.of(NODE, BYTES, "disk.reserve", "256MiB", "0 to 64GiB")
                    .means("Free space below which a node takes no writes; a restart may need what the write-ahead log"
                            + " holds."),
            ConfigKey.of(NODE, BYTES, "jvm.heap", "512MiB", "64MiB to 64GiB")
                    .means("Heap of the node's JVM, fixed at its start. It must hold what clients can fill."),
            ConfigKey.of(NODE, TEXT, "listen", "")
                    .means("Address to bind; by default the host that cluster.toml names."),
            ConfigKey.of(NODE, DURATION, "client.timeout", "10s", "1ms to 86400s")
                    .means("How long a program that hosts the node waits for the outcome of a command or query."),
            ConfigKey.of(NODE, DURATION, "client.session", "60s", "1s to 86400s")
                    .means("Idle time after which the session of a program that hosts the node ends."),
            ConfigKey.of(NODE, FLAG, "http.enabled", "false")
                    .means("Whether the node serves a status page, /metrics, /livez, /readyz and /status over HTTP, on"
                            + " its peer port + 2."),
            ConfigKey.of(NODE, TEXT, "http.listen", "127.0.0.1")
                    .means("The address of the HTTP port. It asks for no password."),
            ConfigKey.of(NODE, BYTES, "changes.kept-bytes", "16MiB", "64KiB to 4GiB")
                    .means("Heap for executed commands that are kept for listeners, for all groups together."),
            ConfigKey.of(NODE, NUMBER, "net.io-threads", "2", "1 to 64").means("Threads for connections."));
    private static final List<ConfigKey> OF_THE_CLUSTER = List.of(
            ConfigKey.of(CLUSTER, TEXT, "protocol", "raft")
                    .means("The protocol: raft (crash faults, n = 2f+1) or pbft (Byzantine faults, n = 3f+1)."),
            ConfigKey.of(CLUSTER, TEXT, "services", "counter,lock,limiter")
                    .means("Services mounted in group main, separated by commas."),
            ConfigKey.of(CLUSTER, TEXT, "limiter.keys", "")
                    .means("Public keys of the clients and administrators that may set rate limits, separated by"
                            + " commas; by default all may."),
            ConfigKey.of(CLUSTER, TEXT, "groups", "")
                    .means("Groups beside main, separated by commas, whose state machines a program brings: every"
                            + " member calls Concordat.node(directory).host(name, machine)."),
            ConfigKey.of(CLUSTER, NUMBER, RestoreFloor.KEY, "", "0 to " + RestoreFloor.MOST)
                    .means("Fences and revisions continue above it, also in groups and services that are added later."
                            + " Only restore and recover set it; no file holds it."),
            ConfigKey.of(CLUSTER, FLAG, "tls", "true").means("TLS 1.3 with pinned keys on every connection."),
            ConfigKey.of(CLUSTER, FLAG, "signatures", "true").means("Whether promises and bundles are signed."),
            ConfigKey.of(CLUSTER, DURATION, "raft.election-timeout", "500ms", "50ms to 60s")
                    .means("Minimum leaderless time before an election; each follower waits between one and two of"
                            + " these. It grows while it is too short for the network or the disks."),
            ConfigKey.of(CLUSTER, DURATION, "raft.heartbeat-interval", "", "1ms to 60s")
                    .means("Pause between heartbeats; by default a fraction of the election timeout."),
            ConfigKey.of(CLUSTER, FLAG, "raft.lease", "false")
                    .means("Whether a leader answers reads under a lease, without asking a majority. This needs"
                            + " clocks that run at nearly one rate. A killed leader is then replaced no sooner than an"
                            + " election timeout."),
            ConfigKey.of(CLUSTER, NUMBER, "raft.max-clock-drift", "10000", "0 to 500000")
                    .means("How far the rate of any node's clock may be from the true one, in parts per million."),
            ConfigKey.of(CLUSTER, DURATION, "pbft.request-timeout", "2s", "100ms to 60s")
                    .means("How long a request may wait before its primary is suspected; grows while views fail."),
            ConfigKey.of(CLUSTER, NUMBER, "pbft.checkpoint-interval", "64", "8 to 1024")
                    .means("Slots between two checkpoints; twice as many are under agreement at once, at most."),
            ConfigKey.of(CLUSTER, BYTES, "snapshot.every-bytes", "64MiB", "1 to 64GiB")
                    .means("A snapshot is due after so many bytes of executed batches."),
            ConfigKey.of(CLUSTER, NUMBER, "snapshot.every-commands", "200000", "1 to 1099511627776")
                    .means("A snapshot is due after so many executed commands."),
            ConfigKey.of(CLUSTER, BYTES, "snapshot.write-rate", "128MiB", "1 to 64GiB")
                    .means("Bytes of snapshots written per second at most, by each group of a node."),
            ConfigKey.of(CLUSTER, BYTES, "snapshot.transfer-rate", "64MiB", "1 to 64GiB")
                    .means("Bytes of snapshots fetched per second at most, by each group of a node."),
            ConfigKey.of(CLUSTER, BYTES, "snapshot.trailing-log", "256MiB", "1 to 64GiB")
                    .means("Log kept before the newest snapshot for members in contact that still need it."
                            + " A larger durable store raises this to its size."),
            ConfigKey.of(CLUSTER, BYTES, "limits.state-bytes", "256MiB", "1MiB to 64GiB")
                    .means("Memory that a group's state may take by estimate: 160 bytes an entry and its content."),
            ConfigKey.of(CLUSTER, BYTES, "limits.state-bytes-per-client", "128MiB", "1MiB to 64GiB")
                    .means("The part of it that the commands of one client key may fill."),
            ConfigKey.of(CLUSTER, TEXT, GroupLimits.BY_GROUP, "")
                    .means("Groups with another bound than limits.state-bytes, as main=64MiB,ledger=1GiB. A client key"
                            + " may fill the same part of it."));
    private static final List<ConfigKey> OF_FORMING = List.of(
            ConfigKey.of(NODE, TEXT, "form.peers", "")
                    .means("The founders of a cluster that needs no init, as a=h1:7400,b=h2:7400,c=h3:7400."),
            ConfigKey.of(NODE, TEXT, "form.self", "")
                    .means("This node among the peers: NAME, or NAME=HOST:PORT for one that may be no founder."),
            ConfigKey.of(NODE, TEXT, "form.secret-file", "")
                    .means("File with the secret of the peers. With it, a node answers others that prove the secret."),
            ConfigKey.of(NODE, TEXT, "form.cluster-id", "")
                    .means("The id in cluster.toml. With it, an empty node joins only that cluster and forms none."),
            ConfigKey.of(NODE, DURATION, "form.timeout", "120s", "1ms to 86400s")
                    .means("How long a call of a program waits for its node to form or join a cluster."));
    private static final List<ConfigKey> OF_ETCD = List.of(
            ConfigKey.of(NODE, TEXT, "etcd.listen", "")
                    .means("HOST or HOST:PORT of the etcd endpoint; by default the node's address and its peer port"
                            + " + 3."),
            ConfigKey.of(NODE, TEXT, "etcd.certificate", "")
                    .means("PEM file with the certificate chain of the etcd endpoint. With it the port speaks TLS."),
            ConfigKey.of(NODE, TEXT, "etcd.key", "").means("PEM file with the private key of that certificate."),
            ConfigKey.of(NODE, TEXT, "etcd.client-ca", "")
                    .means("PEM file with certificate authorities. Each etcd client needs a certificate from one."),
            ConfigKey.of(NODE, FLAG, "etcd.plain", "false")
                    .means("Whether the etcd endpoint may listen beyond loopback without TLS, open to everyone."),
            ConfigKey.of(NODE, FLAG, "etcd.any-client", "false")
                    .means("Whether it may listen beyond loopback with TLS but without client certificates."),
            ConfigKey.of(NODE, TEXT, "etcd.rescue-password", "")
                    .means("A file with a second password for etcd's user root, for when its own is lost."),
            ConfigKey.of(NODE, DURATION, "etcd.progress-interval", "600s", "100ms to 86400s")
                    .means("Pause between progress messages to idle watchers that have asked for them."),
            ConfigKey.of(CLUSTER, TEXT, "etcd.advertise", "")
                    .means("URLs in etcd's member list, as 1=https://a:2379,2=https://b:2379; by default each node's"
                            + " host and its peer port + 3."),
            ConfigKey.of(CLUSTER, BYTES, "etcd.quota", "128MiB", "1MiB to 64GiB")
                    .means("Memory for etcd's keys, history and leases, by estimate. It needs 8/7 of itself in"
                            + " limits.state-bytes-per-client, which init raises; the default takes what fits."),
            ConfigKey.of(CLUSTER, DURATION, "etcd.retention", "3600s", "0s to 31536000s")
                    .means("Age at which etcd's history is compacted. With 0s only clients compact."),
            ConfigKey.of(CLUSTER, NUMBER, "etcd.retention-revisions", "100000", "1 to 1000000000")
                    .means("Revisions of etcd's history beyond which it is compacted before that age."));
    /**
     * The components of {@link Limits}. All nodes agree on them, because several decide what a replica executes: two
     * replicas with different bounds would part ways.
     */
    private static final List<ConfigKey> BOUNDS = List.of(
            limit("hello-bytes", USUAL.helloBytes(), "The first message of a connection."),
            limit("peer-frame-bytes", USUAL.peerFrameBytes(), "One frame between nodes."),
            limit("client-frame-bytes", USUAL.clientFrameBytes(), "One frame of a client."),
            limit("bundle-bytes", USUAL.bundleBytes(), "One bundle of commands."),
            limit("bundle-commands", USUAL.bundleCommands(), "Commands in one bundle."),
            limit("batch-bytes", USUAL.batchBytes(), "One log entry."),
            limit("peer-window-bytes", USUAL.peerWindowBytes(), "Replication in flight to one node."),
            limit(
                    "entry-cache-bytes",
                    USUAL.entryCacheBytes(),
                    "Recent entries kept in memory; groups share it if the heap is small."),
            limit(
                    "pending-bytes",
                    USUAL.pendingBytes(),
                    "Admitted but not yet applied; groups share it if the heap is small."),
            limit("session-pending-bytes", USUAL.sessionPendingBytes(), "Admitted but not yet applied, one session."),
            limit("connection-outbound-bytes", USUAL.connectionOutboundBytes(), "Unsent bytes to one connection."),
            limit("connections", USUAL.connections(), "Connections of all clients."),
            limit("connections-per-client", USUAL.connectionsPerClient(), "Connections of one client key."),
            limit(
                    "half-open-connections",
                    USUAL.halfOpenConnections(),
                    "Connections that have not finished their hello."),
            limit("sessions", USUAL.sessions(), "Sessions of a group."),
            limit("session-reply-bytes", USUAL.sessionReplyBytes(), "Replies kept for one session's retries."),
            limit("session-event-bytes", USUAL.sessionEventBytes(), "Unacknowledged events of one session."),
            limit("pending-reads", USUAL.pendingReads(), "Reads waiting for their index."),
            limit("name-bytes", USUAL.nameBytes(), "The longest name of a counter, lock or rate limit."),
            limit(
                    "receiving-bytes",
                    USUAL.receivingBytes(),
                    "Received from clients and not yet taken, all connections."),
            limit("outbound-bytes", USUAL.outboundBytes(), "Unsent bytes to all clients."),
            limit("handshakes-per-second", USUAL.handshakesPerSecond(), "Handshakes begun on a port, per second."),
            limit("sessions-per-client", USUAL.sessionsPerClient(), "Sessions of one client key."),
            limit(
                    "session-life-seconds",
                    USUAL.sessionLifeSeconds(),
                    "Longest time that a session lasts without a request."));

    private static final SortedMap<String, ConfigKey> ALL = new TreeMap<>();

    static {
        Stream.of(OF_A_NODE, OF_THE_CLUSTER, OF_FORMING, OF_ETCD, BOUNDS)
                .flatMap(List::stream)
                .forEach(key -> ALL.put(key.name(), key));
        LocalOverrides.KEYS.stream().map(ConfigKeys::override).forEach(key -> ALL.put(key.name(), key));
    }

    private ConfigKeys() {}

    private static ConfigKey override(String name) {
        ConfigKey agreed = named(name);
        return new ConfigKey(
                LocalOverrides.PREFIX + name,
                NODE,
                agreed.kind(),
                "",
                agreed.least(),
                agreed.most(),
                "Used by this node in place of the agreed " + name + ", until that is corrected.");
    }

    private static ConfigKey limit(String name, int otherwise, String doc) {
        ConfigKey.Kind kind = name.endsWith("-bytes") ? BYTES : NUMBER;
        int least =
                switch (name) {
                    case "hello-bytes" -> otherwise; // It carries the whole agreed configuration.
                    case "session-life-seconds" -> 60;
                    default ->
                        Math.max(1, otherwise / 16); // Below that, frames no longer fit what protocols put in them.
                };
        return new ConfigKey("limits." + name, CLUSTER, kind, kind.shown(otherwise), least, 1 << 30, doc);
    }

    public static Collection<ConfigKey> all() {
        return Collections.unmodifiableCollection(ALL.values());
    }

    /** Throws {@link ConfigRefused}, naming the nearest key there is. */
    public static ConfigKey named(String key) {
        ConfigKey found = ALL.get(key);
        if (found == null) {
            throw ConfigRefused.usage("there is no configuration key '" + key + "'", "perhaps " + nearest(key));
        }
        return found;
    }

    /** Checks every key and value, and that each is allowed in {@code scope}. */
    public static void check(SortedMap<String, String> values, ConfigKey.Scope scope, String file) {
        values.forEach((name, value) -> {
            ConfigKey key = named(name);
            if (key.scope() != scope) {
                throw ConfigRefused.usage(
                        name + " does not belong in " + file,
                        "in " + key.scope().file());
            }
            key.check(value);
        });
    }

    /** As {@link #check}, for a group of one, which has neither files nor ports. */
    public static void checkAlone(SortedMap<String, String> values) {
        values.forEach((name, value) -> {
            named(name).check(value);
            if (!name.matches("(changes|client|limits|raft|snapshot)\\..*")) {
                throw ConfigRefused.usage(
                        name + " has no effect in a group of one",
                        "a key of changes, client, limits, raft or snapshot");
            }
        });
    }

    /**
     * All agreed settings as a configuration holds them: each value in one spelling, and the defaults written out. A
     * key without a default stays absent. Keys of a node are dropped, and unknown keys stay as they are. Throws {@link
     * ConfigRefused} for a value that cannot be used.
     */
    public static Settings explicit(Settings settings) {
        TreeMap<String, String> all = new TreeMap<>(settings.values());
        for (ConfigKey key : ALL.values()) {
            String value = settings.text(key.name(), key.otherwise());
            if (key.scope() == NODE || OUTSIDE_SETTINGS.contains(key.name()) || value.isEmpty()) {
                all.remove(key.name());
            } else {
                key.check(value);
                all.put(key.name(), key.canonical(value));
            }
        }
        return Settings.of(all);
    }

    /** The value of a key of kind TEXT or NUMBER, or its default. */
    public static String text(Settings settings, String key) {
        return settings.text(key, named(key).otherwise());
    }

    /** The value of a key of kind DURATION, or its default. */
    public static Duration duration(Settings settings, String key) {
        return Duration.ofNanos(Units.durationNanos(text(settings, key)));
    }

    /** The value of a key of kind BYTES, or its default. */
    public static long bytes(Settings settings, String key) {
        return Units.bytes(text(settings, key));
    }

    /** Whether two spellings of a setting have one value. Null stands for the default. */
    public static boolean same(String name, @Nullable String one, @Nullable String other) {
        ConfigKey key = ALL.get(name);
        if (key == null || key.kind() == TEXT) {
            return Objects.equals(one, other);
        }
        try {
            return key.canonical(Objects.requireNonNullElse(one, key.otherwise()))
                    .equals(key.canonical(Objects.requireNonNullElse(other, key.otherwise())));
        } catch (IllegalArgumentException noValue) {
            return Objects.equals(one, other);
        }
    }

    public static String nearest(String key) {
        return EditDistance.nearest(key, ALL.keySet());
    }

    /** The bounds as the agreed settings have them. */
    public static Limits limits(Settings settings) {
        Map<String, Integer> others = new TreeMap<>();
        for (RecordComponent limit : Limits.class.getRecordComponents()) {
            String key = limit.getName().replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            String value = settings.text("limits." + key, "");
            if (!value.isEmpty()) {
                others.put(limit.getName(), Math.toIntExact(Units.bytes(value)));
            }
        }
        Limits limits = USUAL.with(others);
        checkTogether(limits);
        try {
            GroupLimits.byGroup(settings);
        } catch (IllegalArgumentException e) {
            throw ConfigRefused.usage(String.valueOf(e.getMessage()), "");
        }
        return limits;
    }

    /** A bundle that fits no queue would be refused for ever. */
    private static void checkTogether(Limits limits) {
        long bundle = limits.bundleBytes() + BUNDLE_OVERHEAD;
        if (limits.sessionPendingBytes() < bundle
                || limits.clientFrameBytes() < bundle
                || limits.pendingBytes() < 3 * bundle) {
            throw ConfigRefused.usage(
                    "limits.bundle-bytes does not fit limits.session-pending-bytes, limits.client-frame-bytes or, three"
                            + " times, limits.pending-bytes",
                    "a smaller bundle, or more room");
        }
    }
}
