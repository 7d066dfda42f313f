package io.concordat.cli.internal;

import io.concordat.error.ErrorCode;
import java.util.List;
import java.util.stream.Stream;

/** An error code of the command line: each {@link ErrorCode}, and those that this released enum cannot take. */
public record ExplainedError(
        String name, ErrorCode.Outcome outcome, boolean retryable, int exit, String meaning, String next) {
    public static final ExplainedError APPROVALS_NEEDED = new ExplainedError(
            "APPROVALS_NEEDED",
            ErrorCode.Outcome.UNKNOWN,
            false,
            9,
            "The approval is recorded, and the change waits for further administrators.",
            "They read `concordat change ls`, and run `concordat change approve`.");

    public static List<ExplainedError> all() {
        return Stream.concat(Stream.of(ErrorCode.values()).map(ExplainedError::of), Stream.of(APPROVALS_NEEDED))
                .toList();
    }

    private static ExplainedError of(ErrorCode code) {
        return new ExplainedError(
                code.name(), code.outcome(), code.retryable(), code.exit(), code.meaning(), code.next());
    }
}
