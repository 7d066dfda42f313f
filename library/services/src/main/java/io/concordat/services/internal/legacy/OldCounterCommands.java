package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;

/** The commands of counters before engine revision 3. Those that came later were malformed then, and stay so. */
public final class OldCounterCommands {
    private OldCounterCommands() {}

    public static boolean applyTo(Command command) {
        return command.revision() < Revisions.COUNTER_WINDOWS;
    }

    public static CounterCommand decode(Command command, int nameBytes) throws MalformedException {
        CounterCommand decoded = CounterMessages.decode(command.bytes(), nameBytes);
        if (command.revision() == 1
                && (decoded instanceof CounterCommand.Delete || decoded instanceof CounterCommand.Expire)) {
            throw new MalformedException("no operation of revision 1");
        }
        return decoded;
    }
}
