package io.concordat.client.internal.change;

import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClientException;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks for exactly the configuration with {@code digest}. It is never applied to the result of another change.
 *
 * @param fetched null if no member holds it
 */
public record ApprovedEdit(Hash digest, @Nullable Configuration fetched) implements RunningChange.Edit {
    @Override
    public @Nullable Configuration apply(Configuration next, Survey survey) {
        if (fetched != null && fetched.epoch() == next.epoch()) {
            return fetched;
        }
        EpochHistory history = survey.history();
        if (LongStream.rangeClosed(1, history.epoch())
                .anyMatch(
                        epoch -> history.into(epoch).handover().configuration().equals(digest))) {
            return null;
        }
        throw new ClientException(
                ErrorCode.WRONG_CONFIGURATION,
                Advice.with(
                        "no change " + digest.toHex() + " is waiting; it may have expired, or been withdrawn or"
                                + " overtaken by another change",
                        "See `concordat change ls`, and ask for the change again."));
    }

    @Override
    public boolean isExact() {
        return true;
    }
}
