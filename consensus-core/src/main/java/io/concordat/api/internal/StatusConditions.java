package io.concordat.api.internal;

import io.concordat.api.Condition;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The conditions in a member's status. Warnings travel apart, or old clients would avoid the member. */
public final class StatusConditions {
    private StatusConditions() {}

    /** The messages by their codes, including the warnings. */
    public static SortedMap<String, String> of(StatusReply status) {
        SortedMap<String, String> all = new TreeMap<>(status.getWarningsMap());
        all.putAll(status.getConditionsMap());
        return all;
    }

    /** The codes of the conditions because of which a quorum cannot count on the member. */
    public static Set<String> againstItsVote(StatusReply status) {
        Set<String> codes = new TreeSet<>(status.getConditionsMap().keySet());
        if (status.containsWarnings(Condition.DATE_REFUSED)) {
            codes.add(Condition.DATE_REFUSED);
        }
        return codes;
    }
}
