package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** One call of {@code LeaseKeepAlive}. Renewals run side by side, and are answered in order. */
final class KeepAliveStream implements Receiver<LeaseId> {
    private static final int WINDOW = 256;
    /** The heap of a renewal on its way. The first is part of the price of the call. */
    private static final int RENEWAL_BYTES = 1 << 10;

    private final Responder out;
    private final LeaseCalls leases;
    private final Runnable unguard;
    private final Deque<CompletableFuture<LeaseGranted>> running = new ArrayDeque<>();
    /** How many renewals are paid for. */
    private int paid = 1;

    private boolean admitted;
    private boolean owesDemand;
    private boolean halfClosed;

    KeepAliveStream(Responder out, LeaseCalls leases, Availability availability) {
        this.out = out;
        this.leases = leases;
        this.unguard = out.needsLeader() ? availability.whenLeaderless(this::noLeader) : () -> {};
    }

    private synchronized void noLeader() {
        out.end(EtcdError.NO_LEADER.exception());
    }

    @Override
    public void received(LeaseId lease) {
        CompletableFuture<LeaseGranted> renewal = leases.renew(lease);
        synchronized (this) {
            running.add(renewal);
            owesDemand = true;
        }
        writable();
        Stages.whenDone(renewal, (result, error) -> writable());
    }

    @Override
    public synchronized void halfClosed() {
        halfClosed = true;
        writable();
    }

    @Override
    public synchronized void writable() {
        while (!running.isEmpty() && running.getFirst().isDone() && out.ready()) {
            Stages.whenDone(running.removeFirst(), (result, error) -> {
                if (result != null) {
                    admitted = true;
                    out.send(result);
                } else {
                    out.end(admitted && error != null ? error.inRunningCall() : error);
                }
            });
        }
        int needed = running.size() + 1;
        if (paid > needed) {
            out.release((long) RENEWAL_BYTES * (paid - needed));
            paid = needed;
        }
        if (halfClosed && running.isEmpty()) {
            out.end(null);
        } else if (owesDemand && needed <= WINDOW && out.ready() && (paid == needed || out.reserve(RENEWAL_BYTES))) {
            paid = needed;
            owesDemand = false;
            out.demand();
        }
    }

    @Override
    public void closed() {
        unguard.run();
    }
}
