package io.concordat.node;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;

/**
 * A machine whose timer never stops. Each version stores other bytes for a tick and for a command, as a record with a
 * further component does, and computes its deadline from its own period.
 */
final class Ticker implements StateMachine {
    private final String version;
    private final long periodNanos;
    private StateMap<String> values;

    Ticker(String version, long periodMillis) {
        this.version = version;
        this.periodNanos = periodMillis * 1_000_000;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void open(KeyedState state) {
        values = new StateMap<>(state, "values", Codec.UTF8);
        if (values.get("opened by " + version) == null) {
            values.put("opened by " + version, "after " + values.getOrDefault("commands", "0"));
        }
    }

    @Override
    public Bytes apply(Command command) {
        values.put(command.bytes().toUtf8(), "version " + version);
        return Bytes.utf8(count("commands") + " in version " + version);
    }

    @Override
    public long nextDeadline() {
        return Long.parseLong(values.getOrDefault("last tick", "0")) + periodNanos;
    }

    @Override
    public void expire(Expiry due) {
        values.put("last tick", Long.toString(due.clusterNanos()));
        count("ticks of " + version);
    }

    private long count(String key) {
        long count = Long.parseLong(values.getOrDefault(key, "0")) + 1;
        values.put(key, Long.toString(count));
        return count;
    }

    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(values.getOrDefault(query.bytes().toUtf8(), "0"));
    }
}
