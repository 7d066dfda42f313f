package io.concordat.cli.internal;

import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.client.PendingChange;
import io.concordat.node.internal.json.Json;
import java.util.Map;

/** How commands show a change that waits for approvals. */
public final class PendingOutput {
    private PendingOutput() {}

    public static Map<String, Object> facts(PendingChange change) {
        Map<String, Object> facts = Json.object("digest", change.digest().toHex(), "needed", change.needed());
        facts.put(
                "approvers",
                change.approvers().stream()
                        .map(each -> Json.object(
                                "name", each.name(), "key", each.key().toHex()))
                        .toList());
        facts.put("difference", change.difference());
        return facts;
    }

    public static String text(PendingChange change) {
        return change.digest().toHex() + " has " + change.approvers().size() + " of " + change.needed()
                + " approvals, from " + ConfigurationFacts.names(change.approvers()) + difference(change);
    }

    /** Indented lines, to follow a first one. */
    public static String difference(PendingChange change) {
        return "\n  " + String.join("\n  ", change.difference());
    }
}
