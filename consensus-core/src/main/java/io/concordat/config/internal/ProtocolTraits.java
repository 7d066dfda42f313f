package io.concordat.config.internal;

import java.util.Map;

/**
 * What follows from the name of a protocol. Clients and tools have only that name, from a configuration or a status,
 * and cannot load its factory.
 */
public enum ProtocolTraits {
    RAFT(FaultModel.CRASH, "term"),
    PBFT(FaultModel.BYZANTINE, "view"),
    /** A program's own protocol. It may need any number of voters, and need not support changes. */
    PLUGGED_IN(FaultModel.CRASH, "term");

    private static final Map<String, ProtocolTraits> BUILT_IN = Map.of("raft", RAFT, "pbft", PBFT);

    private final FaultModel faults;
    private final String wordForTerm;

    ProtocolTraits(FaultModel faults, String wordForTerm) {
        this.faults = faults;
        this.wordForTerm = wordForTerm;
    }

    public static ProtocolTraits of(String protocol) {
        return BUILT_IN.getOrDefault(protocol, PLUGGED_IN);
    }

    public boolean isBuiltIn() {
        return this != PLUGGED_IN;
    }

    /** Whether it tolerates members that lie. Its primaries then take turns, and cannot be chosen. */
    public boolean isByzantine() {
        return faults == FaultModel.BYZANTINE;
    }

    /** Whether it is known to elect a leader, and to believe every member. */
    public boolean trustsMembers() {
        return isBuiltIn() && faults == FaultModel.CRASH;
    }

    /** What a status calls the numbered period of one leader. */
    public String wordForTerm() {
        return wordForTerm;
    }
}
