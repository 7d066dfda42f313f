package io.concordat.etcd.internal.calls;

import com.google.protobuf.ByteString;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Outcome;
import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.etcd.internal.exchange.RefusalLog;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Store.Part;
import io.concordat.etcd.internal.wire.Store.Rules;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.services.ServiceLink;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes to the store through the group, and reads it from this node's views. Thread-safe; nothing blocks.
 *
 * <p>A write may be answered before this node has applied it, which saves a follower a round trip. All later local
 * reads and new watchers wait for it, so no client of this node can tell.
 */
public final class StoreLink {
    private static final Logger LOG = Logs.of(StoreLink.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(7);
    private static final Duration SESSION_LIFE = Duration.ofSeconds(60);
    private static final long TICK_MILLIS = 50;
    private static final long SPREAD_MILLIS = 2;
    /** In a series of writes the next one spreads the commit, unless it takes longer than this. */
    private static final long SERIES_MILLIS = 20;
    /** Room in a bundle for the name of the service, the sender and the fields of a part. */
    private static final int PART_OVERHEAD = 1_024;
    /** Under the least value of {@code limits.bundle-bytes}. For larger commands the present value is read. */
    private static final int ALWAYS_FITS = (16 << 10) - PART_OVERHEAD;

    final Availability availability = new Availability();
    final SpaceRefusals refusals = new SpaceRefusals();
    final ScheduledExecutorService loop;
    private final Backend backend;
    private final AppliedViews views;
    private final ServiceLink reads;
    private final ServiceLink writes;
    private final ServiceLink renewals;
    private final ReadRounds<StoreView> rounds = new ReadRounds<>(this::query, System::nanoTime, this::after);
    private final RefusalLog log = new RefusalLog(EtcdStore.NAME, "Such calls of etcd's clients fail at this node.");
    private final long cluster;
    private final int node;
    private final AtomicLong answeredIndex = new AtomicLong();
    /** It never falls: Patroni leaves a node whose term does. */
    private final AtomicLong term = new AtomicLong();

    private final AtomicInteger writing = new AtomicInteger();
    private final AtomicBoolean spreadScheduled = new AtomicBoolean();
    private final AtomicBoolean preparing = new AtomicBoolean();
    private volatile @Nullable Rules storedRules;
    private volatile boolean byzantine;
    private volatile boolean repairing;
    private volatile long lastWritten = System.nanoTime();

    /** {@code loop}: one thread for timers and short tasks. */
    public StoreLink(Backend backend, AppliedViews views, ScheduledExecutorService loop) {
        this.backend = backend;
        this.views = views;
        this.loop = loop;
        ServiceFront.Context context = backend.context();
        Group group = context.node().group(context.group());
        this.reads = backend.link().apply(group.within(READ_TIMEOUT));
        this.writes = backend.link().apply(group.within(WRITE_TIMEOUT));
        // Sessions take turns, so in one of their own, renewals are neither delayed nor refused by a backlog of writes.
        this.renewals = backend.link().apply(group.withOwnSession(SESSION_LIFE).within(WRITE_TIMEOUT));
        long id = context.cluster().u64(0);
        this.cluster = id == 0 ? 1 : id;
        this.node = context.node().id();
        readConfiguration();
        Runnable unused = availability.whenLeaderless(rounds::abort);
    }

    /** Its timers end with the loop. */
    public void start() {
        every(TICK_MILLIS, this::tick);
        every(1_000, () -> {
            readConfiguration();
            prepare();
        });
    }

    private void every(long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.warn("The etcd endpoint cannot read the state of its node. It tries again.", e);
            }
        };
        Future<?> unused = loop.scheduleWithFixedDelay(guarded, 0, millis, TimeUnit.MILLISECONDS);
    }

    private void after(Runnable task, long nanos) {
        Future<?> unused = loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    private void readConfiguration() {
        byzantine = ProtocolTraits.of(backend.context().protocol()).isByzantine();
    }

    private void tick() {
        long now = System.nanoTime();
        GroupStatus status = backend.context().node().status(backend.context().group());
        // Views begin at 0, and terms at 1.
        term.accumulateAndGet(status.term() + (byzantine ? 1 : 0), Math::max);
        repairing = !status.ready() && isRepairing();
        if (repairing) {
            storedRules = null;
            availability.stateDiffers();
        }
        availability.update(status, now);
        views.failOverdue(now);
        if (!availability.hasCaughtUp()) {
            prepare();
        }
    }

    private boolean isRepairing() {
        ServiceFront.Context context = backend.context();
        return context.node().conditions().stream()
                .anyMatch(each ->
                        each.code().equals(Condition.REPAIRING) && each.group().equals(context.group()));
    }

    /** Catches up, and stores the settings. It does so once for each value, so that members cannot take turns. */
    private void prepare() {
        Rules wanted = backend.rules().get();
        if (repairing
                || Objects.equals(wanted, storedRules)
                || availability.status().leader() == 0
                || !preparing.compareAndSet(false, true)) {
            return;
        }
        Stages.whenDone(rounds.join(), (view, error) -> {
            if (view == null) {
                preparing.set(false);
            } else if (view.figures().rules().equals(wanted)) {
                prepared(wanted);
            } else {
                StoreCommand.Builder command = StoreCommand.newBuilder().setRules(wanted);
                Stages.whenDone(
                        Stages.of(() -> submit(vouched(command, Sender.getDefaultInstance(), view.accounts())
                                .build())),
                        (reply, failure) -> prepared(reply == null ? null : wanted));
            }
        });
    }

    private void prepared(@Nullable Rules stored) {
        storedRules = stored;
        availability.markCaughtUp();
        preparing.set(false);
        loop.execute(this::tick);
    }

    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(cluster)
                .setMemberId(node)
                .setRevision(revision)
                .setRaftTerm(term.get())
                .build();
    }

    Done done(long revision) {
        return Done.newBuilder().setHeader(header(revision)).build();
    }

    /** Whether this node has a leader and has caught up. */
    public boolean serves() {
        return availability.serves();
    }

    /** Whether etcd would have raised its alarm NOSPACE. */
    public boolean isFull() {
        return availability.hasCaughtUp() && isFull(newest());
    }

    boolean isFull(StoreView view) {
        return view.figures().isFull() || refusals.persist(view.figures().room(), System.nanoTime());
    }

    /** The newest view of this node, which may lack writes that were answered. */
    public StoreView newest() {
        return views.newest();
    }

    /** A view with all writes that any node has answered. */
    CompletableFuture<StoreView> linearizable() {
        return availability.whenServing().thenCompose(serving -> rounds.join());
    }

    /** A view with all writes that this node has answered. It needs no leader. */
    CompletableFuture<StoreView> local() {
        return availability.hasCaughtUp()
                ? reaching(answeredIndex.get())
                : availability.whenServing().thenCompose(serving -> reaching(answeredIndex.get()));
    }

    /** A view that contains a batch that is known to be committed. */
    CompletableFuture<StoreView> reaching(long index) {
        CompletableFuture<StoreView> view = views.reaching(index, loop);
        if (!view.isDone()) {
            spreadCommit();
        }
        return view;
    }

    private CompletableFuture<StoreView> query() {
        return Stages.of(() -> reads.query(Bytes.EMPTY))
                .thenCompose(
                        outcome -> views.reaching(log.noted(outcome).orThrow().u64(0), loop));
    }

    /** Raft's followers learn of a commit with the leader's next message. A read makes it send one to all. */
    private void spreadCommit() {
        if (!byzantine && availability.serves()) {
            CompletableFuture<StoreView> unused = rounds.join();
        }
    }

    /** Returns {@code command}, with the proof that this member sends it for {@code sender}. */
    StoreCommand.Builder vouched(StoreCommand.Builder command, Sender sender, Accounts accounts) {
        if (!accounts.enabled()) {
            return command.clearSender();
        }
        ByteString seal = Protobuf.string(backend.seals().ofClientKey());
        return command.setSender(
                accounts.vouchFor(sender.toBuilder().setSeal(seal).build()));
    }

    /** Executes a command once. Fails with the error of its reply. */
    CompletableFuture<StoreReply> write(StoreCommand.Builder command) {
        StoreCommand built = command.build();
        return availability.whenServing().thenCompose(serving -> submit(built));
    }

    private CompletableFuture<StoreReply> submit(StoreCommand command) {
        Bytes encoded = Bytes.wrap(command.toByteArray());
        int most = encoded.length() <= ALWAYS_FITS
                ? ALWAYS_FITS
                : backend.context().limits().bundleBytes() - PART_OVERHEAD;
        ServiceLink link = command.hasRenew() ? renewals : writes;
        CompletableFuture<Outcome> sent =
                encoded.length() <= most ? link.submit(encoded) : upload(encoded, most, command.getSender());
        writing.incrementAndGet();
        return sent.thenApply(this::reply).whenComplete((reply, thrown) -> {
            if (thrown != null && Stages.errorOf(thrown).code() == EtcdError.NO_SPACE.code()) {
                refusals.note(newest().figures().room(), System.nanoTime());
            }
            written();
        });
    }

    private CompletableFuture<Outcome> upload(Bytes command, int most, ByteString sender) {
        Part.Builder part =
                Part.newBuilder().setUpload(ThreadLocalRandom.current().nextLong());
        List<CompletableFuture<StoreReply>> stored = new ArrayList<>();
        for (int from = 0; from < command.length(); from += most) {
            Bytes content = command.slice(from, Math.min(most, command.length() - from));
            part.setNumber(stored.size()).setContent(Protobuf.string(content));
            stored.add(writes.submit(Protobuf.encode(
                            StoreCommand.newBuilder().setSender(sender).setPart(part)))
                    .thenApply(this::reply));
        }
        Bytes assemble = Protobuf.encode(StoreCommand.newBuilder()
                .setSender(sender)
                .setAssemble(part.clearContent().setNumber(stored.size())));
        return CompletableFuture.allOf(stored.toArray(CompletableFuture<?>[]::new))
                .thenCompose(all -> writes.submit(assemble));
    }

    /** Otherwise watchers at followers would get the last write of a series only with the next heartbeat. */
    private void written() {
        if (writing.decrementAndGet() != 0 || byzantine) {
            return;
        }
        long now = System.nanoTime();
        boolean series = TimeUnit.NANOSECONDS.toMillis(now - lastWritten) < 2 * SERIES_MILLIS;
        lastWritten = now;
        if (spreadScheduled.compareAndSet(false, true)) {
            Future<?> unused =
                    loop.schedule(this::spreadLastWrite, series ? SERIES_MILLIS : SPREAD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void spreadLastWrite() {
        spreadScheduled.set(false);
        // Also if a later entry is applied here: it may have left the leader before this write was committed.
        if (writing.get() == 0) {
            spreadCommit();
        }
    }

    private StoreReply reply(Outcome outcome) {
        StoreReply reply;
        try {
            reply = Protobuf.decode(StoreReply.parser(), log.noted(outcome).orThrow());
        } catch (MalformedException e) {
            throw new IllegalStateException("the store's reply cannot be read", e);
        }
        answeredIndex.accumulateAndGet(reply.getIndex(), Math::max);
        if (reply.getError() != 0) {
            throw EtcdError.of(reply.getError()).exception();
        }
        return reply;
    }
}
