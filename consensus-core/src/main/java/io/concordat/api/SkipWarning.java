package io.concordat.api;

import io.concordat.text.internal.Logs;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** Warns that a state machine does not get a component. Clients can repeat that, so warnings become ever rarer. */
final class SkipWarning implements Codec.Skips {
    static final SkipWarning REQUEST = new SkipWarning(
            "A request of type {} has the component '{}', which the active version of the state machine lacks."
                    + " It is served without that component ({} times so far). Use a new component only after"
                    + " `concordat upgrade`.");
    static final SkipWarning STORED = new SkipWarning(
            "A stored {} has the component '{}', which the state machine does not read, so the next write loses its"
                    + " value ({} such reads so far). If it was renamed, go back to the old name; see"
                    + " docs/use/typed-commands.md#change-a-record-later.");

    private static final Logger LOG = Logs.of(SkipWarning.class);
    private static final int LONGEST_NAME = 80;

    /** By class, because a machine is replaced after each failed command. */
    private final ClassValue<AtomicLong> counts = new ClassValue<>() {
        @Override
        protected AtomicLong computeValue(Class<?> owner) {
            return new AtomicLong();
        }
    };

    private final String message;

    private SkipWarning(String message) {
        this.message = message;
    }

    @Override
    public void skipped(Class<?> owner, String component, boolean blank) {
        long times = blank ? 0 : counts.get(owner).incrementAndGet();
        if (Long.bitCount(times) == 1) {
            LOG.warn(message, owner.getName(), Logs.oneLine(component, LONGEST_NAME), times);
        }
    }
}
