package io.concordat.simulation.internal.cpu;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Charges a voter's state machine for each batch before it runs. Other work runs in an instant and is paid for
 * afterwards. For a slow machine that would be wrong: the batch would count as executed too early, and its report would
 * hold up all other inputs of the replica.
 */
public final class MachineTime extends ForwardingProtocol {
    private final Protocol protocol;
    private final LongConsumer charge;
    /** By session. A copy gets its stored reply, which costs nothing. */
    private final Map<Bytes, Long> lastNumbers = new LinkedHashMap<>();

    /** {@code charge} occupies the applying loop for so many commands. */
    public MachineTime(Protocol protocol, LongConsumer charge) {
        this.protocol = protocol;
        this.charge = charge;
    }

    @Override
    protected Protocol delegate() {
        return protocol;
    }

    @Override
    public void step(long now, Event event, Effects out) {
        protocol.step(now, event, out);
        for (Effect effect : out.list()) {
            if (effect instanceof Effect.Apply apply) {
                charge.accept(apply.entries().stream()
                        .flatMap(entry -> entry.batch().bundles().stream())
                        .mapToLong(this::newCommands)
                        .sum());
            }
        }
    }

    private long newCommands(Bundle bundle) {
        long last = lastNumbers.getOrDefault(bundle.session(), bundle.firstNumber() - 1);
        if (bundle.count() == 0 || bundle.firstNumber() > last + 1 || bundle.lastNumber() <= last) {
            return 0;
        }
        lastNumbers.put(bundle.session().compact(), bundle.lastNumber());
        return bundle.lastNumber() - last;
    }
}
