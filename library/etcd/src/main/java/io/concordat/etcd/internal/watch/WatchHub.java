package io.concordat.etcd.internal.watch;

import com.google.protobuf.ByteString;
import io.concordat.error.internal.Setback;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds all watchers of a node from the store's history.
 *
 * <p>The hub walks over each new revision once. A watcher whose client does not read falls behind: it keeps only the
 * number of its next revision, and catches up from the history when the client reads again. If that revision has been
 * compacted, it is cancelled. So memory grows with streams and watchers, never with events, and no event is skipped.
 *
 * <p>Public methods are for any thread. All work happens on one loop.
 */
public final class WatchHub {
    private static final int REVISIONS_PER_TURN = 256;

    private final Executor loop;
    private final Supplier<StoreView> views;
    private final LongFunction<ResponseHeader> headers;
    private final WatcherIndex index = new WatcherIndex();
    private final Set<WatchStream> streams = new LinkedHashSet<>();
    /** Streams with watchers that are behind, or with a request for progress. */
    private final Set<WatchStream> due = new LinkedHashSet<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean hasWatchers;
    /** Watchers that are not behind have all events up to this revision. */
    private long position;
    /** Those by which all watchers were last checked. */
    private @Nullable Accounts checked;

    /** {@code views}: the newest view, asked only after a request. */
    public WatchHub(Executor loop, Supplier<StoreView> views, LongFunction<ResponseHeader> headers) {
        this.loop = loop;
        this.views = views;
        this.headers = headers;
    }

    /** One call of {@code Watch}. It continues when the client half-closes it. */
    public final class Handle implements Receiver<WatchRequest> {
        private final WatchStream stream;

        private Handle(WatchStream stream) {
            this.stream = stream;
        }

        private void whileOpen(Runnable task) {
            loop.execute(() -> {
                if (streams.contains(stream)) {
                    task.run();
                }
            });
        }

        @Override
        public void received(WatchRequest request) {
            whileOpen(() -> handle(stream, request));
        }

        @Override
        public void writable() {
            whileOpen(() -> resume(stream));
        }

        @Override
        public void closed() {
            whileOpen(() -> close(stream));
        }

        /**
         * The watchers may have had wrong events, or may have missed some. After a mere error their client would resume
         * them silently at another member. After a compaction it reads its keys again.
         */
        public void cancelAsCompacted() {
            whileOpen(() -> {
                for (Watcher watcher : List.copyOf(stream.watchers.values())) {
                    StoreView view = views.get();
                    cancel(watcher, view, view.revision());
                }
            });
        }

        public void fail(EtcdException error) {
            whileOpen(() -> end(stream, error));
        }
    }

    public Handle open(Responder out, WatchRights rights) {
        WatchStream stream = new WatchStream(out, rights, headers);
        loop.execute(() -> streams.add(stream));
        return new Handle(stream);
    }

    /** There is a newer view. */
    public void advanced() {
        if (hasWatchers) {
            schedule();
        }
    }

    /** Sends progress to the watchers that want it and have got nothing since the last call. */
    public void notifyIdle() {
        loop.execute(() -> streams.forEach(stream -> stream.notifyIdle(position)));
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            loop.execute(this::turn);
        }
    }

    private void handle(WatchStream stream, WatchRequest request) {
        StoreView view = views.get();
        if (index.isEmpty()) {
            position = view.revision();
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(stream, request.getCreateRequest(), view);
            case CANCEL_REQUEST -> {
                Watcher watcher = stream.watchers.get(request.getCancelRequest().getWatchId());
                if (watcher != null) {
                    cancel(watcher, view, 0);
                }
            }
            case PROGRESS_REQUEST -> stream.progressWanted = view.revision();
            case REQUESTUNION_NOT_SET -> {}
        }
        if (streams.contains(stream)) {
            stream.owesDemand = true;
            resume(stream);
        }
    }

    private void resume(WatchStream stream) {
        if (stream.owesDemand && stream.out.ready()) {
            stream.owesDemand = false;
            stream.out.demand();
        }
        if (!stream.behind.isEmpty() || stream.progressWanted > 0) {
            due.add(stream);
        }
        // Also for a view that was published while the first watcher was being created.
        if (!stream.watchers.isEmpty() || stream.progressWanted > 0) {
            schedule();
        }
    }

    private void create(WatchStream stream, WatchCreateRequest request, StoreView view) {
        ByteString key = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[] {0}) : request.getKey();
        KeyRange range = KeyRange.of(key, request.getRangeEnd());
        EtcdException forbidden = stream.rights.refusal(view, range);
        if (request.getStartRevision() < 0) {
            stream.refused(EtcdError.COMPACTED.text(), view.revision());
        } else if (forbidden != null) {
            if (!endToResume(stream, forbidden)) {
                stream.refused(WatchStream.reason(forbidden), view.revision());
            }
        } else if (range.isEmpty()) {
            stream.refused("mvcc: watcher range is empty", view.revision());
        } else if (request.getWatchId() != 0 && stream.watchers.containsKey(request.getWatchId())) {
            stream.refused("mvcc: duplicate watch ID provided on the WatchStream", view.revision());
        } else if (!stream.out.reserve(Watcher.cost(range))) {
            stream.refused(EtcdError.TOO_MANY_REQUESTS.text(), view.revision());
        } else {
            long id = request.getWatchId() != 0 ? request.getWatchId() : stream.freeId();
            add(new Watcher(stream, id, range, request, view), view);
        }
    }

    private void add(Watcher watcher, StoreView view) {
        watcher.stream.watchers.put(watcher.id, watcher);
        index.add(watcher);
        hasWatchers = true;
        watcher.stream.created(watcher);
        if (watcher.next < view.figures().compacted()) {
            cancel(watcher, view, view.figures().compacted());
        } else if (watcher.next <= position) {
            fallBehind(watcher, watcher.next);
        }
    }

    private void cancel(Watcher watcher, StoreView view, long compacted) {
        remove(watcher);
        watcher.stream.canceled(watcher, view.revision(), compacted);
    }

    private void remove(Watcher watcher) {
        watcher.stream.watchers.remove(watcher.id);
        watcher.stream.behind.remove(watcher);
        index.remove(watcher);
        hasWatchers = !index.isEmpty();
        watcher.stream.out.release(Watcher.cost(watcher.range));
    }

    private void close(WatchStream stream) {
        List.copyOf(stream.watchers.values()).forEach(this::remove);
        streams.remove(stream);
        due.remove(stream);
    }

    private void end(WatchStream stream, EtcdException error) {
        close(stream);
        stream.out.end(error);
    }

    /**
     * Clients take the cancellation of a watcher as final, so a passing failure ends the whole stream instead. A stream
     * that was never admitted gets the cancellation, or a client without a password would reconnect for ever.
     */
    private boolean endToResume(WatchStream stream, EtcdException refusal) {
        EtcdException error = stream.admitted ? refusal.inRunningCall() : refusal;
        boolean passing = error.setback() == Setback.PASSING;
        if (passing) {
            end(stream, error);
        }
        return passing;
    }

    private void fallBehind(Watcher watcher, long revision) {
        watcher.next = Math.max(watcher.next, revision);
        watcher.behind = true;
        watcher.stream.behind.add(watcher);
        due.add(watcher.stream);
    }

    private void turn() {
        scheduled.set(false);
        StoreView view = views.get();
        cancelForbidden(view);
        if (index.isEmpty() || position + 1 < view.figures().whole()) {
            skipTo(view.revision());
        }
        for (int i = 0; i < REVISIONS_PER_TURN && position < view.revision(); i++) {
            deliver(view, ++position);
        }
        boolean more = position < view.revision();
        for (WatchStream stream : List.copyOf(due)) {
            if (!stream.behind.isEmpty() && stream.out.ready()) {
                catchUp(stream, view);
            }
            stream.reportProgress(position);
            // A stream that is not ready comes back when it is.
            boolean continues = !stream.behind.isEmpty() && stream.out.ready();
            if (!continues && (stream.progressWanted == 0 || !stream.behind.isEmpty())) {
                due.remove(stream);
            }
            more |= continues;
        }
        if (more) {
            schedule();
        }
    }

    /** Before any event of {@code view} is sent, because it may have been written after the right was revoked. */
    private void cancelForbidden(StoreView view) {
        if (view.accounts().equals(checked)) {
            return;
        }
        checked = view.accounts();
        for (WatchStream stream : List.copyOf(streams)) {
            for (Watcher watcher : List.copyOf(stream.watchers.values())) {
                EtcdException refusal = stream.rights.refusal(view, watcher.range);
                if (refusal != null) {
                    if (endToResume(stream, refusal)) {
                        break;
                    }
                    remove(watcher);
                    stream.revoked(watcher, view.revision(), WatchStream.reason(refusal));
                }
            }
        }
    }

    /** A snapshot was installed, or a compaction has overtaken the hub. Each watcher finds out what it has lost. */
    private void skipTo(long revision) {
        if (!index.isEmpty()) {
            streams.stream()
                    .flatMap(stream -> stream.watchers.values().stream())
                    .filter(watcher -> !watcher.behind && watcher.next <= revision)
                    .forEach(watcher -> fallBehind(watcher, position + 1));
        }
        position = revision;
    }

    private void deliver(StoreView view, long revision) {
        Pass pass = new Pass(view, index, false);
        pass.walk(revision, revision);
        for (Watcher watcher : pass.begun) {
            if (watcher.stream.out.ready()) {
                watcher.stream.events(watcher, view, revision);
            } else {
                watcher.batch = null;
                fallBehind(watcher, revision);
            }
        }
    }

    /** One pass for all watchers of the stream that are behind. A batch may take many passes. */
    private void catchUp(WatchStream stream, StoreView view) {
        WatcherIndex late = new WatcherIndex();
        long from = position + 1;
        for (Watcher watcher : List.copyOf(stream.behind)) {
            if (watcher.oldestNeeded() < view.figures().whole()) {
                cancel(watcher, view, view.figures().compacted());
            } else if (watcher.next <= position && (watcher.batch == null || !watcher.batch.isFull())) {
                late.add(watcher);
                from = Math.min(from, watcher.next);
            }
        }
        long reached = new Pass(view, late, true).walk(from, position);
        for (Watcher watcher : List.copyOf(stream.behind)) {
            Batch batch = watcher.batch;
            boolean full = batch != null && batch.isFull();
            watcher.next = Math.max(watcher.next, 1 + (batch != null && full ? batch.lastRevision() : reached));
            if ((full || watcher.next > position) && stream.out.ready()) {
                stream.events(watcher, view, watcher.next - 1);
            }
            if (watcher.next > position && watcher.batch == null) {
                watcher.behind = false;
                stream.behind.remove(watcher);
            }
        }
    }
}
