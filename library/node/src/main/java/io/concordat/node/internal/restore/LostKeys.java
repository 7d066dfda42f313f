package io.concordat.node.internal.restore;

import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.files.ConfigRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The keys that a recovery leaves out, each by its name or in hex. */
public record LostKeys(List<String> namesOrKeys) {
    /**
     * Lowers the threshold no further than the remaining administrators require. Throws {@link ConfigRefused} for a
     * text that matches no key, because the lost key would stay enrolled.
     */
    public Configuration droppedFrom(Configuration old, Consumer<String> warnings) {
        List<EnrolledClient> kept = new ArrayList<>(old.clients());
        for (String lost : namesOrKeys) {
            kept.remove(old.clients().stream()
                    .filter(client -> (!lost.isEmpty() && client.name().equals(lost))
                            || client.key().toHex().equalsIgnoreCase(lost))
                    .findFirst()
                    .orElseThrow(() -> ConfigRefused.usage(
                            "no enrolled key is called '" + lost + "'; nothing was changed",
                            "a name or a public key; the administrators are "
                                    + ConfigurationFacts.names(ApprovalRules.administrators(old)))));
        }
        long possible = Math.max(1, kept.stream().filter(EnrolledClient::admin).count());
        if (possible >= Threshold.of(old.settings())) {
            return old.withClients(kept);
        }
        warnings.accept(Threshold.KEY + " falls to " + possible + ", because too few administrators are left.");
        return old.withSetting(Threshold.KEY, Long.toString(possible)).withClients(kept);
    }
}
