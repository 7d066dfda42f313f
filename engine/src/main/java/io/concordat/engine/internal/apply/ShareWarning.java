package io.concordat.engine.internal.apply;

import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.change.internal.ClientNames;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.internal.ByteSizes;
import io.concordat.engine.internal.execution.StateUse;
import java.util.List;
import java.util.stream.Collectors;

/** Tells an operator whose share is nearly full, and the cure. A refusal cannot, because its text is replicated. */
final class ShareWarning {
    private ShareWarning() {}

    static String of(String group, List<StateUse> keys, EpochStart epoch) {
        ClientNames names = epoch.names();
        String uses = keys.stream()
                .map(use -> "client key "
                        + names.nameOf(use.key())
                                .map(ConfigurationFacts::quoted)
                                .orElseGet(use.key()::toHex)
                        + " uses " + use.percent() + "%")
                .collect(Collectors.joining(" and "));
        // A group with its own limit scales the share, so the usual limit means the whole group there too.
        String whole = ByteSizes.exact(GroupLimits.usual(epoch.settings()).state());
        return "Room is running out: in group " + group + ", " + uses + " of "
                + keys.get(0).limit().describe()
                + ". At the limit, its commands that add data fail. A removal is credited to whoever removes, so a"
                + " key can stay full after others have removed its data. To let every key fill a whole group, run"
                + " `concordat config set " + GroupLimits.PER_CLIENT + " " + whole + "`.";
    }
}
