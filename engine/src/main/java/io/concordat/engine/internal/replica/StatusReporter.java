package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.Trust;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.order.intake.Backpressure;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.pacing.internal.Budget;
import io.concordat.protocol.Protocol;
import io.concordat.text.internal.ControlCharacters;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.concordat.transport.wire.ClientWire.StatusRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers status requests. The state is hashed off the loops, on a frozen view. */
final class StatusReporter {
    private static final int MAX_WAITING = 256;
    private static final long MAX_WAIT_MILLIS = 60_000;

    private final ReplicaEpoch epoch;
    private final ReplicaHealth health;
    private final GroupStorage storage;
    private final NodeCrypto crypto;
    private final Applier applier;
    private final ReplicaSnapshots snapshots;
    private final Backpressure backpressure;
    private final Readiness readiness;
    private final long rotationMillis;
    private final Budget waiting = new Budget(MAX_WAITING);

    /** The requests that hold a part of {@link #waiting}. Under itself. */
    private final Map<Consumer<@Nullable FrozenGroup>, Wait> waits = new LinkedHashMap<>();

    private record Hashed(long index, Hash root) {}

    private record Wait(ClientConnection from, long index) {}

    record Parts(Applier applier, ReplicaSnapshots snapshots, Backpressure backpressure, Readiness readiness) {}

    /** {@code readiness} is thread-safe, so that many requests do not load the replica's loop. */
    StatusReporter(ReplicaEpoch epoch, ReplicaHealth health, GroupStorage storage, NodeCrypto crypto, Parts parts) {
        this.epoch = epoch;
        this.health = health;
        this.storage = storage;
        this.crypto = crypto;
        this.applier = parts.applier();
        this.snapshots = parts.snapshots();
        this.backpressure = parts.backpressure();
        this.readiness = parts.readiness();
        long turn = Rotation.intervalNanos(
                Rotation.forGroup(epoch.setup().settings(), epoch.group().name()));
        this.rotationMillis = epoch.everyMember() && turn != Long.MAX_VALUE ? turn / 1_000_000 : 0;
    }

    /**
     * Any thread. {@code answered} runs once. When too many requests wait for an index, a further one gets a state hash
     * only if its index is reached already.
     */
    void requested(ClientConnection from, StatusRequest request, Runnable answered) {
        if (request.getBrief()) {
            answered.run();
            send(from, brief(readiness.status()).setId(request.getId()));
            return;
        }
        boolean withoutHash = request.getAtIndex() == Long.MAX_VALUE && request.getWaitMillis() == 0;
        if (withoutHash || health.conditions.holds(Condition.MACHINE_BLOCKED)) {
            // There will be no state hash, so the answer need not wait for the state machine.
            answered.run();
            send(from, request.getId(), readiness.status(), null);
            return;
        }
        boolean mayWait = waiting.take(1);
        long wait = mayWait ? Math.min(Integer.toUnsignedLong(request.getWaitMillis()), MAX_WAIT_MILLIS) : 0;
        Consumer<@Nullable FrozenGroup> answer = new Consumer<>() {
            @Override
            public void accept(@Nullable FrozenGroup frozen) {
                if (mayWait) {
                    synchronized (waits) {
                        waits.remove(this);
                    }
                    waiting.giveBack(1);
                }
                FrozenGroup shown = health.standing.allows(Trust.Use.REPORT) ? frozen : null;
                applier.hasher.hash(shown, state -> new Hashed(state.index(), state.root()), hashed -> {
                    // Before the answer, which contains the bytes held for clients.
                    answered.run();
                    send(from, request.getId(), readiness.status(), hashed);
                });
            }
        };
        if (mayWait) {
            synchronized (waits) {
                waits.put(answer, new Wait(from, request.getAtIndex()));
            }
        }
        applier.freezeAt(request.getAtIndex(), wait * 1_000_000, answer);
    }

    /** Any thread. The requests of this connection wait no longer, so that they leave room for others. */
    void closed(ClientConnection connection) {
        Map<Consumer<@Nullable FrozenGroup>, Wait> all;
        synchronized (waits) {
            all = new LinkedHashMap<>(waits);
        }
        all.forEach((answer, wait) -> {
            if (wait.from().equals(connection)) {
                applier.stopWaiting(wait.index(), answer);
            }
        });
    }

    private void send(ClientConnection to, long id, Protocol.Status current, @Nullable Hashed hashed) {
        StatusReply.Builder reply = metrics(current).setId(id);
        epoch.setup().facts().certificates().ifPresent(reply::setCertificates);
        if (hashed != null) {
            reply.setStateHash(ClientFrames.wrap(hashed.root().bytes())).setStateIndex(hashed.index());
        }
        send(to, reply);
    }

    private void send(ClientConnection to, StatusReply.Builder reply) {
        to.send(new Frame(Frame.Kind.STATUS_REPLY, epoch.groupId(), ClientFrames.bytes(reply.build()), List.of()));
    }

    /** Everything but the state hash. Any thread. */
    StatusReply metrics() {
        return metrics(readiness.status()).build();
    }

    /** The role, the indexes and the conditions. It reads no counter, so it is cheap enough to poll. Any thread. */
    StatusReply brief() {
        return brief(readiness.status()).build();
    }

    private StatusReply.Builder brief(Protocol.Status status) {
        // The status of the protocol is as old as the last tick.
        long applied = applier.applied();
        return StatusReply.newBuilder()
                .setRole(status.role().name().toLowerCase(Locale.ROOT))
                .setTerm(status.term())
                .setEpoch(status.epoch())
                .setLeader(status.leader())
                .setRecovery(status.recovery())
                .setCommitIndex(Math.max(status.commitIndex(), applied))
                .setCatchUpIndex(readiness.catchUpIndex())
                .setLastIndex(status.lastIndex())
                .setAppliedIndex(applied)
                .putAllConditions(health.conditions.all())
                .putAllWarnings(health.conditions.warnings());
    }

    private StatusReply.Builder metrics(Protocol.Status status) {
        LogWriter writer = storage.writer;
        GroupCounters counters = health.counters;
        StatusReply.Builder reply = brief(status);
        if (storage.store.checkpoints().inUse()) {
            reply.setStoreBytes(storage.storeBytes());
        }
        storage.storeSpace.spareBytes().ifPresent(reply::setStoreSpareBytes);
        return reply.setNode(epoch.self())
                .setSnapshotUnderWay(storage.store.hasDrafts())
                .setGroup(epoch.group().name())
                .setProtocol(epoch.setup().protocol().name())
                .setSnapshotIndex(snapshots.snapshotIndex())
                .setFirstIndex(Math.min(snapshots.firstIndex(), storage.keptEpochs.firstIndex()))
                .setCpuSeconds(epoch.setup().facts().cpuSeconds())
                .setTls(epoch.setup().facts().tls())
                .setSigned(epoch.setup().signing())
                .setSync(epoch.setup().facts().sync())
                .setSyncs(writer.syncs())
                .setSyncMicrosP50(writer.syncMicrosP50())
                .setSyncWaitMicros(writer.waitNanos() / 1_000)
                .setSignatures(crypto.signatures.sum())
                .setVerifications(crypto.verifications.sum())
                .setLongestPauseMillis(applier.pauses.longestMillis())
                .setBatches(counters.batches.sum())
                .setCommands(counters.commands.sum())
                .setBusy(counters.busy.sum())
                .setExpired(counters.expired.sum())
                .setPendingBytes(backpressure.held())
                .setRequests(counters.requests.sum())
                .setRequestNanos(counters.requestNanos.sum())
                .setApplyNanos(counters.applyNanos.sum())
                .setByzantineReports(crypto.byzantineReports.sum())
                .setLastViewChange(counters.lastViewChange)
                .setRotationMillis(rotationMillis)
                .setStateDamaged(applier.stateIsDamaged())
                .setFailedCalls(counters.failures.failedCalls())
                .setLastFailedCall(counters.failures.lastFailure())
                .setTimersOverdueMillis(applier.gauges.timersOverdueMillis())
                .setLeaderTaskFailures(counters.leaderTaskFailures.sum())
                .setStoreViews(counters.views.use().open())
                .setStoreViewAgeMillis(counters.views.use().oldestNanos() / 1_000_000)
                .setDifferedAt(health.standing.differsAt())
                .putAllDifferedFrom(applier.divergence.firstDifferences())
                .setStateBytes(applier.gauges.room.ofGroup().bytes())
                .setStateLimitBytes(applier.gauges.room.ofGroup().limit().bytes())
                .setStateUsedPercent(applier.gauges.room.usedPercent())
                .setStateWarning(applier.gauges.room.warning())
                .setRelease(Release.NUMBER)
                .setChanges(epoch.changes())
                .putAllMachine(withEscapedNames(applier.gauges.metrics()))
                .putAllWire(epoch.setup().facts().wire());
    }

    /** A name may hold a client's text, and exporters of metrics let most control characters through. */
    private static Map<String, Long> withEscapedNames(Map<String, Long> metrics) {
        Map<String, Long> escaped = new TreeMap<>();
        metrics.forEach((name, value) -> escaped.put(ControlCharacters.escape(name), value));
        return escaped;
    }
}
