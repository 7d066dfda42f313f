package io.concordat.engine.internal.log;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.LeaderPriorities;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What decides the result of a command beside the log: limits that are applied when it is executed, services, and
 * versions of state machines. Two replicas that execute one log under different rules diverge. Immutable.
 */
public record ExecutionRules(SortedMap<String, String> values) {
    private static final String MACHINE = "state machine";
    private static final String REVISION = "engine revision";

    /** {@code machine}: {@link io.concordat.api.StateMachine#version}. */
    public static ExecutionRules of(Limits limits, EpochStart epoch, String machine) {
        Settings settings = epoch.settings();
        TreeMap<String, String> values = new TreeMap<>();
        values.put("limits.name-bytes", Integer.toString(limits.nameBytes()));
        values.put("limits.session-event-bytes", Integer.toString(limits.sessionEventBytes()));
        values.put("limits.session-life-seconds", Integer.toString(limits.sessionLifeSeconds()));
        values.put("limits.session-reply-bytes", Integer.toString(limits.sessionReplyBytes()));
        values.put("limits.sessions", Integer.toString(limits.sessions()));
        values.put("limits.sessions-per-client", Integer.toString(limits.sessionsPerClient()));
        GroupLimits state = GroupLimits.usual(settings);
        values.put("limits.state-bytes", Long.toString(state.state()));
        values.put("limits.state-bytes-per-client", Long.toString(state.perClient()));
        if (!GroupLimits.byGroup(settings).isEmpty()) {
            // Absent otherwise, as in the logs of releases without this key.
            values.put(GroupLimits.BY_GROUP, GroupLimits.byGroup(settings).toString());
        }
        values.put(REVISION, Integer.toString(epoch.revision()));
        String priorities = epoch.priorities().encode();
        if (!priorities.isEmpty()) {
            // They decide no result, but which stored proposals are valid under PBFT.
            values.put(LeaderPriorities.KEY, priorities);
        }
        epoch.names().fingerprint().ifPresent(names -> values.put("names of clients", names));
        values.put(MACHINE, machine.replace('\n', ' '));
        return new ExecutionRules(values);
    }

    /** The version of the state machine. */
    public String machine() {
        return value(MACHINE);
    }

    public String revision() {
        return value(REVISION);
    }

    public String priorities() {
        return value(LeaderPriorities.KEY);
    }

    /** How many ended sessions the state keeps; 0 if an earlier build has not recorded it. */
    public int sessions() {
        return Integer.parseInt(values.getOrDefault("limits.sessions", "0"));
    }

    /** Whether the end of a session has the same effect under both: it calls the machine, which may emit events. */
    public boolean endsSessionsLike(ExecutionRules other) {
        return Stream.of(MACHINE, REVISION, "limits.state-bytes", GroupLimits.BY_GROUP, "limits.session-event-bytes")
                .allMatch(key -> value(key).equals(other.value(key)));
    }

    /** One line per value, so that a later build can name what it does not know. */
    public Bytes encode() {
        return Bytes.utf8(values.entrySet().stream()
                .map(e -> e.getKey() + "=" + e.getValue())
                .collect(Collectors.joining("\n")));
    }

    public static ExecutionRules decode(Bytes encoded) {
        TreeMap<String, String> values = new TreeMap<>();
        encoded.toUtf8().lines().forEach(line -> {
            int at = line.indexOf('=');
            values.put(line.substring(0, Math.max(0, at)), line.substring(at + 1));
        });
        return new ExecutionRules(values);
    }

    /** What differs, for an operator: {@code limits.name-bytes was 256 and is 16}. */
    public String changeTo(ExecutionRules next) {
        TreeMap<String, String> all = new TreeMap<>(values);
        all.putAll(next.values);
        return all.keySet().stream()
                .filter(key -> !value(key).equals(next.value(key)))
                .map(key -> key + " was " + value(key) + " and is " + next.value(key))
                .collect(Collectors.joining(", "));
    }

    private String value(String key) {
        return values.getOrDefault(key, "not set");
    }
}
