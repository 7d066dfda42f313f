package io.concordat.simulation.internal.protocol;

import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.OverlapsProposals;
import io.concordat.batch.internal.RequestWatcher;
import io.concordat.batch.internal.Work;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message.Relevance;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.internal.ChargesPeers;
import io.concordat.runtime.internal.ChecksDates;
import io.concordat.runtime.internal.PeerAccount;
import io.concordat.runtime.internal.ResizableCache;
import io.concordat.runtime.internal.SignsCheckpoints;
import io.concordat.runtime.internal.TrimsLog;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Forwards every method that the engine calls. A decorator that implemented {@link Protocol} directly would silently
 * replace the decorated protocol's behaviour with the interface's defaults.
 */
public abstract class ForwardingProtocol
        implements Protocol,
                SignsCheckpoints,
                ChargesPeers,
                ChecksDates,
                OverlapsProposals,
                RequestWatcher,
                ResizableCache,
                TrimsLog {
    protected abstract Protocol delegate();

    @Override
    public void step(long now, Event event, Effects out) {
        delegate().step(now, event, out);
    }

    @Override
    public Status status() {
        return delegate().status();
    }

    @Override
    public boolean proposable() {
        return delegate().proposable();
    }

    @Override
    public int servingLeader() {
        return delegate().servingLeader();
    }

    @Override
    public long leadsFrom() {
        return delegate().leadsFrom();
    }

    @Override
    public boolean hasProposed(LogEntry entry) {
        return delegate().hasProposed(entry);
    }

    @Override
    public long catchUpIndex() {
        return delegate().catchUpIndex();
    }

    @Override
    public long idleNanos() {
        return delegate().idleNanos();
    }

    @Override
    public long longestTickNanos() {
        return delegate().longestTickNanos();
    }

    @Override
    public void readsLate(long nanos) {
        delegate().readsLate(nanos);
    }

    @Override
    public void inTransit(Set<Integer> voters) {
        delegate().inTransit(voters);
    }

    @Override
    public List<Long> quiescentState() {
        return delegate().quiescentState();
    }

    @Override
    public void heardFrom(int node, long nanos) {
        delegate().heardFrom(node, nanos);
    }

    @Override
    public void sleptUntil(long nanos) {
        delegate().sleptUntil(nanos);
    }

    @Override
    public void avoidLeading(boolean avoids) {
        delegate().avoidLeading(avoids);
    }

    @Override
    public List<Integer> fitSuccessors() {
        return delegate().fitSuccessors();
    }

    @Override
    public void announceCommit() {
        delegate().announceCommit();
    }

    @Override
    public void stateConfirmedAt(long index) {
        if (delegate() instanceof SignsCheckpoints signer) {
            signer.stateConfirmedAt(index);
        }
    }

    @Override
    public void withholdCheckpoints(boolean withholds) {
        if (delegate() instanceof SignsCheckpoints signer) {
            signer.withholdCheckpoints(withholds);
        }
    }

    @Override
    public long disprovedIndex() {
        return delegate().disprovedIndex();
    }

    @Override
    public String stall() {
        return delegate().stall();
    }

    @Override
    public boolean dismissLeader(long term) {
        return delegate().dismissLeader(term);
    }

    @Override
    public void overlap(int proposals) {
        if (delegate() instanceof OverlapsProposals limited) {
            limited.overlap(proposals);
        }
    }

    @Override
    public void fullBatch(Work most) {
        if (delegate() instanceof RequestWatcher watcher) {
            watcher.fullBatch(most);
        }
    }

    @Override
    public void dates(@Nullable Dates now) {
        if (delegate() instanceof ChecksDates checking) {
            checking.dates(now);
        }
    }

    @Override
    public @Nullable Misdated misdated() {
        return delegate() instanceof ChecksDates checking ? checking.misdated() : null;
    }

    @Override
    public void trimLog(LogTail earlier) {
        if (delegate() instanceof TrimsLog trimming) {
            trimming.trimLog(earlier);
        }
    }

    @Override
    public void keepLogAfter(long index) {
        delegate().keepLogAfter(index);
    }

    @Override
    public Relevance relevance() {
        return delegate().relevance();
    }

    @Override
    public long proposableTime(long now) {
        return delegate().proposableTime(now);
    }

    @Override
    public void chargeTo(IntFunction<PeerAccount> accounts) {
        if (delegate() instanceof ChargesPeers charging) {
            charging.chargeTo(accounts);
        }
    }

    @Override
    public void releaseCharges() {
        if (delegate() instanceof ChargesPeers charging) {
            charging.releaseCharges();
        }
    }

    @Override
    public void resizeCache(int bytes) {
        if (delegate() instanceof ResizableCache cache) {
            cache.resizeCache(bytes);
        }
    }
}
