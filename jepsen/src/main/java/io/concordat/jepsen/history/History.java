package io.concordat.jepsen.history;

import java.util.List;

/**
 * The operations of a history in the order of their calls.
 *
 * @param invocations how many operations clients asked for, failed ones included
 * @param failed how many of them definitely did not happen
 */
public record History(List<Operation> operations, int invocations, int failed, Notation notation) {
    public History {
        operations = List.copyOf(operations);
    }

    public static History of(List<Operation> operations) {
        return new History(operations, operations.size(), 0, Notation.EDN);
    }

    /** The format of a history. It decides what a nil result means. */
    public enum Notation {
        /** Jepsen's maps, in EDN or JSON; a nil result is unknown. */
        EDN,
        /** Jepsen's log lines; a nil result says that there is no value. */
        LOG,
        /** Lines of calls and returns. */
        CALLS
    }

    /** The text is no history, or its operations do not fit the model. */
    public static final class MalformedHistoryException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public MalformedHistoryException(String message) {
            super(message);
        }
    }
}
