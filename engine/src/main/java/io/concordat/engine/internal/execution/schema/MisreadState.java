package io.concordat.engine.internal.execution.schema;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.text.internal.Logs;
import java.util.List;

/** Refuses code that would misread the state which it has opened. */
public final class MisreadState extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CONSENT_DIGITS = 8;
    private static final String MISREADS = "this code would misread the stored state";

    private MisreadState(String message) {
        super(message);
    }

    public StartRefused refusal() {
        return new StartRefused(ErrorCode.WRONG_VERSION, String.valueOf(getMessage()));
    }

    /**
     * Throws unless {@code found} is empty, or the operator has accepted exactly that. The consent is a digest of the
     * findings, so it covers all groups of a type, and no later mistake.
     */
    public static void refuse(String group, List<Misread> found, Settings own) {
        String fault = found.stream().allMatch(Misread.Added.class::isInstance)
                ? "the records of the active version have changed"
                : MISREADS;
        refuse(
                group,
                fault,
                found.stream().map(each -> each.explain("this code")).toList(),
                own);
    }

    /** As {@link #refuse}, with the causes in words. */
    public static void refuseFor(String group, List<String> causes, Settings own) {
        refuse(group, MISREADS, causes, own);
    }

    private static void refuse(String group, String fault, List<String> causes, Settings own) {
        if (causes.isEmpty()) {
            return;
        }
        // The letter keeps a file of settings from taking it for a number.
        String consent = "s"
                + Hash.of(Bytes.utf8(String.join("\n", causes))).bytes().toHex().substring(0, CONSENT_DIGITS);
        if (!ReplaySettings.acceptsSchema(own, consent)) {
            throw new MisreadState("group " + group + ": " + fault + ": "
                    + Misread.explain(causes)
                    + ". Nothing was changed, so the previous code still starts. If you are sure that nothing is lost,"
                    + " start with " + ReplaySettings.ACCEPT_SCHEMA + " = \"" + consent
                    + "\" (docs/use/machine-failures.md)");
        }
        Logs.of(MisreadState.class)
                .warn(
                        "group {}: {} accepts that {}. Remove the setting when all members run.",
                        group,
                        ReplaySettings.ACCEPT_SCHEMA,
                        Misread.explain(causes));
    }
}
