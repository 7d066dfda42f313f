package io.concordat.etcd.internal.state;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Store.Rules;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A versioned store with etcd's semantics. Commands are {@link StoreCommand}s. A query answers with the index of the
 * state: readers then use a {@link StoreView} of their own node that has reached it.
 *
 * <p>Each command makes all its checks before its first write. All that commands and timers depend on is in the state,
 * the settings too, so a log is executed alike under any configuration.
 */
public final class EtcdStore implements StateMachine {
    public static final String NAME = "etcd";

    private static final Bytes RULES = Bytes.utf8("m");
    /** Until a front has stored the cluster's settings. Stored logs depend on these values. */
    private static final Rules FIRST_RULES = Rules.newBuilder()
            .setQuotaBytes(112 << 20)
            .setRetentionNanos(3_600_000_000_000L)
            .setRetentionRevisions(100_000)
            .build();

    private static final long LARGEST_RULE = 1L << 60;
    private static final int FAST_BYTES = 16 << 10;

    private Consumer<StoreView> readers = view -> {};
    private final IntFunction<StoreRules> rulesOfRevision;
    private Rules rules = FIRST_RULES;
    private @Nullable Opened opened;

    private record Opened(
            KeyedState state,
            Keyspace keyspace,
            Leases leases,
            Compaction compaction,
            Uploads uploads,
            AccountTable accounts,
            SpaceAlarm alarm) {
        long bytes() {
            return keyspace.bytes() + leases.bytes() + uploads.bytes();
        }
    }

    public EtcdStore(IntFunction<StoreRules> rulesOfRevision) {
        this.rulesOfRevision = rulesOfRevision;
    }

    /** {@code listener} gets each final state, on the applying thread. Call it before {@link #open}. */
    public EtcdStore publishTo(Consumer<StoreView> listener) {
        readers = listener;
        return this;
    }

    @Override
    public void open(KeyedState state) {
        Keyspace keyspace = new Keyspace(state);
        opened = new Opened(
                state,
                keyspace,
                new Leases(state, keyspace),
                new Compaction(state, keyspace),
                new Uploads(state),
                new AccountTable(state),
                new SpaceAlarm(state));
        Bytes stored = state.get(RULES);
        rules = stored == null
                ? FIRST_RULES
                : Rules.newBuilder()
                        .setQuotaBytes(stored.u64(0))
                        .setRetentionNanos(stored.u64(8))
                        .setRetentionRevisions(stored.u64(16))
                        .build();
    }

    private Opened store() {
        return Objects.requireNonNull(opened, "the store is not open");
    }

    @Override
    public Bytes apply(Command command) {
        StoreReply.Builder reply = StoreReply.newBuilder();
        boolean adds = false;
        try {
            StoreRules logged = rulesOfRevision.apply(command.revision());
            StoreCommand request = logged.decode(StoreCommand.parser(), command.bytes());
            Accounts accounts = store().accounts.current();

            Sender sender = accounts.senderOf(request, logged);
            if (accounts.enabled()) {
                logged.requireMember(sender, command);
            }
            if (request.hasAssemble()) {
                Bytes whole = store().uploads.take(command.clientKey(), request.getAssemble());
                request = logged.decode(StoreCommand.parser(), whole);
            }
            if (!request.hasRules() && !request.hasPart()) {
                new Permit(accounts, store().keyspace.leased(), sender).check(request);
            }
            adds = execute(request, command, logged, reply);
        } catch (MalformedException e) {
            reply.setError(EtcdError.MALFORMED.code());
        } catch (EtcdException e) {
            reply.setError(e.code());
        }
        if (!adds) {
            // A delete adds an event for each key, and frees the space only with a later compaction.
            command.waiveStateLimits();
        }
        return Protobuf.encode(
                reply.setIndex(command.index()).setRevision(store().keyspace.revision()));
    }

    /** Returns whether the command has added something that needed room in the quota. */
    private boolean execute(StoreCommand request, Command command, StoreRules logged, StoreReply.Builder reply)
            throws MalformedException {
        Opened store = store();

        long now = command.clusterNanos();
        long cost = 0;
        switch (request.getKindCase()) {
            case PUT -> cost = put(request.getPut(), logged, now);
            case TXN -> cost = txn(request.getTxn(), logged, now, reply);
            case COMPACT -> store.compaction.compact(request.getCompact(), now);
            case GRANT -> {
                cost = StoredEvent.OVERHEAD;
                requireRoom(cost, logged);
                LeaseGrantRequest grant = request.getGrant();
                describe(store.leases.grant(grant.getID(), grant.getTTL(), now), now, reply);
            }
            case REVOKE -> store.leases.revoke(request.getRevoke(), now);
            case RENEW -> describe(store.leases.renew(request.getRenew(), now), now, reply);
            case TIME_TO_LIVE -> describe(store.leases.get(request.getTimeToLive()), now, reply);
            case RULES -> adopt(request.getRules());
            case PART -> {
                cost = StoredEvent.cost(0, request.getPart().getContent().size());
                requireRoom(cost, logged);
                store.uploads.add(command.clientKey(), request.getPart(), now);
            }
            case ASSEMBLE -> throw EtcdError.MALFORMED.exception();
            case KIND_NOT_SET -> {
                logged.requireManagement();
                manage(request, logged);
            }
        }
        return cost > 0;
    }

    private void manage(StoreCommand request, StoreRules logged) throws MalformedException {
        Opened store = store();
        switch (request.getAlarm()) {
            case RAISE_ALARM -> store.alarm.raise(SpaceAlarm.BY_HAND);
            case CLEAR_ALARM -> store.alarm.clear();
            case NO_ALARM_CHANGE, UNRECOGNIZED ->
                store.accounts.apply(logged.decode(AccountChange.parser(), Protobuf.bytes(request.getAccountChange())));
        }
    }

    private static void describe(LeaseTerm lease, long now, StoreReply.Builder reply) {
        reply.setGrantedSeconds(lease.seconds()).setRemainingSeconds(lease.remainingSeconds(now));
    }

    /** Returns its cost. */
    private long put(PutRequest put, StoreRules logged, long now) {
        Requests.check(put);
        requireLease(put);
        long cost = costOf(put);
        requireRoom(cost, logged);
        store().keyspace.put(put, now);
        store().keyspace.commit();
        return cost;
    }

    /** Returns the cost of its puts. */
    private long txn(TxnRequest txn, StoreRules logged, long now, StoreReply.Builder reply) {
        Requests.check(txn, logged);
        Keyspace keyspace = store().keyspace;
        TxnPath path = TxnPath.of(txn, keyspace.history(), keyspace.revision());
        long cost = 0;
        for (RequestOp op : path.operations()) {
            if (op.hasRequestPut()) {
                cost += costOf(op.getRequestPut());
                requireLease(op.getRequestPut());
            }
        }
        path.checkRanges(store().compaction.compacted(), keyspace.revision());
        path.checkKeptParts();
        requireRoom(cost, logged);
        reply.addAllBranches(path.branches());
        for (RequestOp op : path.operations()) {
            if (op.hasRequestPut()) {
                keyspace.put(op.getRequestPut(), now);
                reply.addWrites(1);
            } else if (op.hasRequestDeleteRange()) {
                DeleteRangeRequest delete = op.getRequestDeleteRange();
                reply.addWrites(keyspace.delete(KeyRange.of(delete.getKey(), delete.getRangeEnd()), now));
            }
        }
        keyspace.commit();
        return cost;
    }

    private void requireLease(PutRequest put) {
        if (put.getLease() != 0) {
            LeaseTerm unused = store().leases.get(put.getLease());
        }
    }

    /** Throws if the put keeps something of a key that does not exist. */
    private long costOf(PutRequest put) {
        if (put.getIgnoreValue() || put.getIgnoreLease()) {
            Keyspace keyspace = store().keyspace;
            StoredEvent old = keyspace.history().get(Protobuf.bytes(put.getKey()), keyspace.next());
            if (old == null) {
                throw EtcdError.KEY_NOT_FOUND.exception();
            } else if (put.getIgnoreValue()) {
                return old.cost();
            }
        }
        return StoredEvent.cost(put.getKey().size(), put.getValue().size());
    }

    private void requireRoom(long cost, StoreRules logged) {
        SpaceAlarm alarm = store().alarm;
        long room = rules.getQuotaBytes() - store().bytes();
        if (cost > 0 && (cost > room || alarm.wanted() == SpaceAlarm.BY_HAND)) {
            // Otherwise one put that is larger than the quota would raise an alarm that never ends.
            logged.refused(alarm, Math.min(cost, rules.getQuotaBytes() / 2));
            throw EtcdError.NO_SPACE.exception();
        } else if (cost > 0) {
            alarm.sawRoom(room);
        }
    }

    private void adopt(Rules next) {
        ByteWriter out = new ByteWriter(24);
        for (long value : List.of(next.getQuotaBytes(), next.getRetentionNanos(), next.getRetentionRevisions())) {
            if (value < 0 || value > LARGEST_RULE) {
                throw EtcdError.MALFORMED.exception();
            }
            out.u64(value);
        }
        store().state.put(RULES, out.toBytes());
        rules = next;
    }

    @Override
    public Bytes query(Query query) {
        return new ByteWriter(8).u64(query.index()).toBytes();
    }

    @Override
    public long nextDeadline() {
        Opened store = store();
        long first = Math.min(store.leases.nextDeadline(), store.uploads.nextDeadline());
        return isFullOfDeletes() ? 0 : Math.min(first, store.compaction.nextDeadline(rules));
    }

    /** The deletes of the compacted revision stay, and a full store admits no put that would make a later one. */
    private boolean isFullOfDeletes() {
        Opened store = store();
        return store.alarm.wanted() > 0
                && store.compaction.compacted() == store.keyspace.revision()
                && store.keyspace.endsWithDeletes();
    }

    @Override
    public void expire(Expiry due) {
        Opened store = store();
        store.leases.expire(due.clusterNanos());
        store.uploads.expire(due.clusterNanos());
        if (isFullOfDeletes()) {
            store.keyspace.skipTo(store.keyspace.revision() + 1);
            store.compaction.compact(store.keyspace.revision(), due.clusterNanos());
        }
        store.compaction.expire(rules, due.clusterNanos());
    }

    /** Clients hold revisions that were lost. These become compacted ones, so watchers must read anew. */
    @Override
    public void restored(long floor) {
        store().compaction.restartAt(Math.max(floor, store().keyspace.revision() + 1));
    }

    /** The query, and a command that is one small put or one renewal. Others may touch any number of keys. */
    @Override
    public boolean isFast(Bytes request) {
        if (request.isEmpty() || request.length() > FAST_BYTES) {
            return request.isEmpty();
        }
        try {
            StoreCommand command = Protobuf.decode(StoreCommand.parser(), request);
            return command.hasPut() || command.hasRenew();
        } catch (MalformedException e) {
            return true;
        }
    }

    @Override
    public void settled(long index, long clusterNanos) {
        Opened store = store();
        Keyspace keyspace = store.keyspace;
        StoreView.Figures figures = new StoreView.Figures(
                keyspace.revision(),
                store.compaction.compacted(),
                store.compaction.whole(),
                store.bytes(),
                keyspace.outdatedBytes(),
                rules,
                store.alarm.wanted(),
                store.accounts.current());
        readers.accept(new StoreView(index, figures, keyspace.frozen(), store.leases.byId(), keyspace.leased()));
    }

    @Override
    public SortedMap<String, Long> metrics() {
        Opened store = store();
        SortedMap<String, Long> metrics = new TreeMap<>();
        metrics.put("revision", store.keyspace.revision());
        metrics.put("compacted", store.compaction.compacted());
        metrics.put("bytes", store.bytes());
        metrics.put("history-bytes", store.keyspace.outdatedBytes());
        metrics.put("quota-bytes", rules.getQuotaBytes());
        metrics.put("leases", store.leases.bytes() / StoredEvent.OVERHEAD);
        return metrics;
    }
}
