package io.concordat.node.internal.local;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.SlowOpening;
import io.concordat.client.ClusterChanges;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ClientShutdown;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.remote.internal.Protocols;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.Transport.ClientDialer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A client for each group and caller of a cluster in this process. They use no sockets. Thread-safe. */
public final class LocalClients implements AutoCloseable {
    private static final String UNNAMED = "";

    private record GroupCaller(String group, String caller) {}

    private final SortedMap<GroupCaller, ClientGroup> groups =
            new ConcurrentSkipListMap<>(Comparator.comparing(GroupCaller::group).thenComparing(GroupCaller::caller));
    private final SortedMap<String, Ed25519Key> keys = new ConcurrentSkipListMap<>();
    private final LocalSetup setup;
    private final KnownEpochs known;
    private final HostRuntime runtime;
    private final Executor callbacks;
    private @Nullable ClientCore admin;
    private boolean closed;

    /** {@code runtime} and {@code callbacks} stay the caller's, and must outlive the clients. */
    public LocalClients(LocalSetup setup, EpochHistory history, HostRuntime runtime, Executor callbacks) {
        this.setup = setup;
        this.known = new KnownEpochs(history, new Ed25519Verifier(), each -> ConfigKeys.limits(each.settings()));
        this.runtime = runtime;
        this.callbacks = callbacks;
        known.listen(longer -> forgetRemoved());
    }

    public EpochHistory history() {
        return known.history();
    }

    void follow(EpochHistory history) {
        try {
            if (history.epoch() > known.history().epoch()) {
                known.learn(history.whole());
            }
        } catch (MalformedException e) {
            throw new IllegalStateException("a member of this process has verified these epochs", e);
        }
    }

    /** Makes the clients of the first groups. Those of later groups take threads only when they are used. */
    public synchronized void connect() {
        present().stream().limit(setup.first().groups().size()).forEach(group -> clientOf(group, UNNAMED));
    }

    private List<GroupEntry> present() {
        Configuration newest = known.newestConfiguration();
        return (newest == null ? setup.first() : setup.first().at(newest)).groups();
    }

    /** The key is generated at the first use, but not enrolled. */
    public Ed25519Key keyOf(String caller) {
        return keys.computeIfAbsent(caller, same -> Ed25519Key.generate(new SecureRandom()));
    }

    private ClientGroup clientOf(GroupEntry group, String caller) {
        Bytes seed = caller.equals(UNNAMED)
                ? setup.cluster().clientSeed()
                : keyOf(caller).seed();
        return groups.computeIfAbsent(
                new GroupCaller(group.name(), caller),
                same -> new ClientGroup(
                        group.name(),
                        newClient(group.id(), seed),
                        ConfigKeys.duration(setup.settings(), "client.session"),
                        ConfigKeys.duration(setup.settings(), "client.timeout")));
    }

    /** The client of a removed group closes itself. */
    private void forgetRemoved() {
        groups.values().removeIf(group -> known.hasRemoved(group.client().group()));
    }

    /** With a thread of its own, which ends when it is closed. */
    private ClientDialer dialer(Bytes key) {
        HostRuntime.Loop wire = runtime.newLoop("client-wire");
        ClientDialer network = setup.network().dialer(key, true, wire);
        return new ClientDialer() {
            @Override
            public void dial(int node, Listener listener) {
                network.dial(node, listener);
            }

            @Override
            public void close() {
                network.close();
                runtime.release(wire);
            }
        };
    }

    private ClientCore newClient(int group, Bytes seed) {
        Ed25519Signer signer = new Ed25519Signer(seed);
        ClientSetup first = new ClientSetup(
                setup.cluster().id(),
                group,
                setup.cluster().members(),
                signer.publicKey(),
                signer,
                dialer(signer.publicKey()),
                runtime,
                callbacks,
                setup.first().limits(),
                ClientSetup.Timeouts.DEFAULTS,
                Protocols.named(setup.first().protocol()).replies());
        return setup.changes() ? new ClientCore(first, known) : new ClientCore(first);
    }

    public boolean hasRemoved(int group) {
        return known.hasRemoved(group);
    }

    public List<String> groupNames() {
        return present().stream().map(GroupEntry::name).sorted().toList();
    }

    public ClientGroup group(String name) {
        return group(name, UNNAMED);
    }

    public synchronized ClientGroup group(String name, String caller) {
        ClientGroup made = groups.get(new GroupCaller(name, caller));
        if (made != null && !known.hasRemoved(made.client().group())) {
            return made;
        }
        forgetRemoved();
        GroupEntry entry = present().stream()
                .filter(group -> !closed && group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no group '" + name + "'; there are " + groupNames()));
        return clientOf(entry, caller);
    }

    public synchronized ClusterChanges changes() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (admin == null) {
            admin = newClient(0, setup.cluster().adminSeed());
        }
        return ChangeRequests.through(admin).allowingForOpen(SlowOpening.ALLOWANCE);
    }

    @Override
    public void close() {
        List<ClientCore> all = new ArrayList<>();
        // Callbacks may ask for a group meanwhile, so nothing waits under the lock.
        synchronized (this) {
            closed = true;
            groups.values().forEach(group -> all.add(group.client()));
            if (admin != null) {
                all.add(admin);
            }
        }
        ClientShutdown.closeAll(all);
    }
}
