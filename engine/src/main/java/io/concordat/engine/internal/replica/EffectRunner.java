package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ApplyGate;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.DurableProgress;
import io.concordat.engine.internal.order.intake.PendingBundles;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.peers.PeerTraffic;
import io.concordat.engine.internal.replica.idle.Ticker;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Carries out the effects of a step, in order. It runs within the step, so it must not step again. */
final class EffectRunner implements Effect.Visitor {
    private final GroupStorage storage;
    private final ReplicaHealth health;
    private final ReplicaLoop replica;
    private final DurableProgress progress;
    private final ReplicaSnapshots snapshots;
    private final CheckpointRoots roots;
    private final ApplyGate gate;
    private final Applier applier;
    private final PendingReads reads;
    private final PendingBundles bundles;
    private final AdminRequests admin;
    private final Ticker ticker;
    private final PeerTraffic peers;
    private final PeerTraffic.Gate traffic;
    private final Consumer<Effect.RoleChanged> roleChanged;
    private final LogWriter.Listener written = new FromWriter();

    /** Messages that follow each other in a step leave together, so that they can share a signature. */
    private final List<Effect.Send> sends = new ArrayList<>();

    private long lastWrite;

    /** The parts of the replica that effects are meant for. */
    record Parts(
            DurableProgress progress,
            ReplicaSnapshots snapshots,
            CheckpointRoots roots,
            ApplyGate gate,
            Applier applier,
            PendingReads reads,
            PendingBundles bundles,
            AdminRequests admin,
            Ticker ticker,
            PeerTraffic peers,
            PeerTraffic.Gate traffic) {}

    EffectRunner(
            GroupStorage storage,
            ReplicaHealth health,
            ReplicaLoop replica,
            Parts parts,
            Consumer<Effect.RoleChanged> roleChanged) {
        this.storage = storage;
        this.health = health;
        this.replica = replica;
        this.progress = parts.progress();
        this.snapshots = parts.snapshots();
        this.roots = parts.roots();
        this.gate = parts.gate();
        this.applier = parts.applier();
        this.reads = parts.reads();
        this.bundles = parts.bundles();
        this.admin = parts.admin();
        this.ticker = parts.ticker();
        this.peers = parts.peers();
        this.traffic = parts.traffic();
        this.roleChanged = roleChanged;
    }

    /** Returns the sequence number of the write among the effects, 0 for none. */
    long run(List<Effect> effects) {
        lastWrite = 0;
        for (Effect effect : effects) {
            if (!(effect instanceof Effect.Send)) {
                flushSends();
            }
            effect.accept(this);
        }
        flushSends();
        return lastWrite;
    }

    private void flushSends() {
        if (!sends.isEmpty()) {
            peers.send(traffic, sends);
            sends.clear();
        }
    }

    @Override
    public void on(Effect.Write effect) {
        LogWrite write = effect.write();
        lastWrite = write.ioSeq();
        ticker.busy(replica.now());
        progress.submitted(write);
        snapshots.submitted(write);
        storage.writer.submit(storage.log, snapshots.completed(write), written);
    }

    @Override
    public void on(Effect.Send effect) {
        sends.add(effect);
    }

    @Override
    public void on(Effect.Forwarded effect) {
        bundles.forwarded(effect);
    }

    @Override
    public void on(Effect.ReadLog effect) {
        read(log -> new Event.LogRead(effect.token(), log.read(effect.from(), effect.to(), effect.maxBytes())));
    }

    @Override
    public void on(Effect.ReadRecords effect) {
        read(log -> new Event.RecordsRead(
                effect.token(), log.records(effect.kind(), effect.from(), effect.to(), effect.maxBytes())));
    }

    @Override
    public void on(Effect.Apply effect) {
        ticker.busy(replica.now());
        progress.applying(effect.entries());
        bundles.decided(effect.entries());
        gate.apply(effect.entries());
    }

    @Override
    public void on(Effect.ServeRead read) {
        List<PendingReads.Read> queries = reads.serve(read.readId(), read.index());
        if (!queries.isEmpty()) {
            applier.read(read.index(), queries);
        }
    }

    @Override
    public void on(Effect.RefuseRead effect) {
        reads.refuse(effect.readId(), replica.role().leader());
    }

    @Override
    public void on(Effect.Accepted effect) {
        bundles.accepted(effect);
    }

    @Override
    public void on(Effect.Refused effect) {
        bundles.refused(effect.proposalId());
    }

    @Override
    public void on(Effect.Intake effect) {
        bundles.intake(effect);
    }

    @Override
    public void on(Effect.RoleChanged change) {
        roleChanged.accept(change);
    }

    @Override
    public void on(Effect.InstallSnapshot effect) {
        snapshots.install(effect);
    }

    @Override
    public void on(Effect.AbandonInstall effect) {
        snapshots.abandon(effect);
    }

    @Override
    public void on(Effect.SwapState effect) {
        gate.release();
        snapshots.swap(effect);
    }

    @Override
    public void on(Effect.ReadRoot effect) {
        roots.read(effect.index());
    }

    @Override
    public void on(Effect.Compact effect) {
        snapshots.compacted(lastWrite);
    }

    @Override
    public void on(Effect.TakeSnapshot effect) {
        gate.release();
        applier.takeSnapshot();
    }

    @Override
    public void on(Effect.TakeSnapshotAt effect) {
        applier.takeSnapshotAt(effect.index());
    }

    @Override
    public void on(Effect.AdminDone done) {
        admin.done(done);
    }

    @Override
    public void on(Effect.ReportByzantine effect) {
        peers.byzantine(effect);
    }

    @Override
    public void on(Effect.Dropped effect) {
        peers.dropped(effect);
    }

    /** {@link DateWatch} reports it. */
    @Override
    public void on(Effect.Misdated effect) {}

    @Override
    public void on(Effect.Fatal effect) {
        health.fail(effect.reason());
    }

    private void read(LogQuery query) {
        storage.readLoop.execute(() -> {
            try {
                replica.stepLater(query.on(storage.log));
            } catch (StorageException | RuntimeException e) {
                // After a handover, void entries no longer fit the chain.
                replica.post(() -> health.fail("the log cannot be read: " + e.getMessage()));
            }
        });
    }

    private interface LogQuery {
        Event on(RecordLog log) throws StorageException;
    }

    /** On the log writer's loop. */
    private final class FromWriter implements LogWriter.Listener {
        @Override
        public void written(long ioSeq) {
            peers.durable(ioSeq);
            replica.postHere(() -> {
                progress.written(ioSeq);
                replica.step(new Event.WriteDone(ioSeq));
            });
        }

        @Override
        public void failed(long ioSeq, String reason) {
            peers.stop();
            replica.post(() -> replica.step(new Event.WriteFailed(ioSeq, reason)));
            health.fail("write " + ioSeq + " failed: " + reason + "; check the disk before a restart");
        }
    }
}
