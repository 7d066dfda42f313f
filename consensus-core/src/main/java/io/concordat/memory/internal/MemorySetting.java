package io.concordat.memory.internal;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The sizes that a plan reads, with their frozen defaults. */
public enum MemorySetting {
    HEAP("jvm.heap", 512 << 20),
    KEPT_CHANGES("changes.kept-bytes", 16 << 20),
    STATE(GroupLimits.STATE, GroupLimits.usual(Settings.NONE).state()),
    PER_CLIENT(GroupLimits.PER_CLIENT, GroupLimits.usual(Settings.NONE).perClient()),
    ENTRY_CACHE("limits.entry-cache-bytes", Limits.DEFAULTS.entryCacheBytes()),
    OUTBOUND("limits.outbound-bytes", Limits.DEFAULTS.outboundBytes()),
    PENDING("limits.pending-bytes", Limits.DEFAULTS.pendingBytes()),
    RECEIVING("limits.receiving-bytes", Limits.DEFAULTS.receivingBytes()),
    BUNDLE(CommandLimits.BUNDLE, Limits.DEFAULTS.bundleBytes()),
    CLIENT_FRAME("limits.client-frame-bytes", Limits.DEFAULTS.clientFrameBytes()),
    PEER_FRAME("limits.peer-frame-bytes", Limits.DEFAULTS.peerFrameBytes()),
    SESSION_PENDING("limits.session-pending-bytes", Limits.DEFAULTS.sessionPendingBytes()),
    CONNECTION_OUTBOUND("limits.connection-outbound-bytes", Limits.DEFAULTS.connectionOutboundBytes());

    static final long MIB = 1 << 20;

    /** What a node needs once, for all its groups. */
    static final List<MemorySetting> QUEUES = Stream.of(values())
            .filter(each -> CommandLimits.OF_THE_NODE.contains(each.key))
            .toList();

    public final String key;
    public final long byDefault;

    MemorySetting(String key, long byDefault) {
        this.key = key;
        this.byDefault = byDefault;
    }

    public long in(Settings settings) {
        return settings.bytes(key, byDefault + "B");
    }

    boolean isSetIn(Settings settings) {
        return settings.values().containsKey(key);
    }

    /** Rounded down. */
    static String mebibytes(long bytes) {
        return bytes / MIB + "MiB";
    }

    static Settings overlaid(Settings settings, Map<String, String> others) {
        SortedMap<String, String> all = new TreeMap<>(settings.values());
        all.putAll(others);
        return Settings.of(all);
    }
}
