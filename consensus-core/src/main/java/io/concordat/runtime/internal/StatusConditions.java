package io.concordat.runtime.internal;

import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.SortedMap;
import java.util.TreeMap;

/** The conditions in a member's status. Warnings travel apart, or old clients would avoid the member. */
public final class StatusConditions {
    private StatusConditions() {}

    /** The messages by their codes, including the warnings. */
    public static SortedMap<String, String> of(StatusReply status) {
        SortedMap<String, String> all = new TreeMap<>(status.getWarningsMap());
        all.putAll(status.getConditionsMap());
        return all;
    }
}
