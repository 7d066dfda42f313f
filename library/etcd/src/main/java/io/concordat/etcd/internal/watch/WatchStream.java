package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/** The watchers of one call, and the messages to its client. Confined to the hub's thread, the only one that sends. */
final class WatchStream {
    private static final long NO_WATCHER = -1;

    final Responder out;
    final WatchRights rights;
    final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    final Set<Watcher> behind = new LinkedHashSet<>();
    /** The client has asked for progress, which must reach at least this revision; 0 if it has not. */
    long progressWanted;
    /** A client that does not read gets no further answers to queue. */
    boolean owesDemand;
    /** Whether it has ever had a watcher. */
    boolean admitted;

    private final LongFunction<ResponseHeader> headers;
    private long nextId;

    WatchStream(Responder out, WatchRights rights, LongFunction<ResponseHeader> headers) {
        this.rights = rights;
        this.out = out;
        this.headers = headers;
    }

    long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private WatchResponse.Builder message(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(headers.apply(revision)).setWatchId(id);
    }

    void created(Watcher watcher) {
        admitted = true;
        out.send(message(watcher.id, watcher.createdAt).setCreated(true).build());
    }

    /** The reason for a cancellation, as etcd words it and its clients compare it. */
    static String reason(EtcdException refusal) {
        String code =
                switch (refusal.status()) {
                    case EtcdException.PERMISSION_DENIED -> "PermissionDenied";
                    case EtcdException.UNAUTHENTICATED -> "Unauthenticated";
                    default -> "InvalidArgument";
                };
        return "rpc error: code = " + code + " desc = " + refusal.text();
    }

    void refused(String reason, long revision) {
        out.send(message(NO_WATCHER, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /** {@code compacted}: 0 if the client has asked for it. */
    void canceled(Watcher watcher, long revision, long compacted) {
        out.send(message(watcher.id, revision)
                .setCanceled(true)
                .setCompactRevision(compacted)
                .build());
    }

    void revoked(Watcher watcher, long revision, String reason) {
        out.send(message(watcher.id, revision)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /**
     * Sends the watcher's batch, if it has one. Some clients resume after the revision of the header, so that is the
     * one up to which the watcher has got everything.
     */
    void events(Watcher watcher, StoreView view, long reached) {
        Batch batch = watcher.batch;
        if (batch != null) {
            watcher.batch = null;
            watcher.idle = false;
            new EventMessages(watcher, batch, view, message(watcher.id, reached).build()).sendTo(out);
        }
    }

    /** Answers a request for progress if all watchers have everything up to {@code position}. */
    void reportProgress(long position) {
        if (progressWanted > 0
                && position >= progressWanted
                && behind.isEmpty()
                && watchers.values().stream().allMatch(watcher -> hasBegun(watcher, position))) {
            progressWanted = 0;
            out.send(message(NO_WATCHER, position).build());
        }
    }

    void notifyIdle(long position) {
        for (Watcher watcher : watchers.values()) {
            boolean current = !watcher.behind && position >= watcher.createdAt && hasBegun(watcher, position);
            if (watcher.wantsProgress && watcher.idle && current && out.ready()) {
                out.send(message(watcher.id, position).build());
            }
            watcher.idle = true;
        }
    }

    /** Clients resume after the revision of a progress message, which must not be before the start they asked for. */
    private static boolean hasBegun(Watcher watcher, long position) {
        return watcher.next <= position + 1;
    }
}
