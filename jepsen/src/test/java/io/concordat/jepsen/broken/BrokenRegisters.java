package io.concordat.jepsen.broken;

import io.concordat.api.Command;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.jepsen.workload.internal.RegisterService;

/** Registers with one thing wrong each, under the true ones' name. */
final class BrokenRegisters {
    private BrokenRegisters() {}

    abstract static class Provider implements ServiceProvider {
        @Override
        public String name() {
            return RegisterService.NAME;
        }
    }

    /** Sets without comparing. */
    public static final class BlindSet extends Provider {
        @Override
        public StateMachine create(Limits limits) {
            return new BrokenMachine(new RegisterService()) {
                @Override
                Bytes execute(Command command) {
                    String blind = command.bytes().toUtf8().replaceFirst("cas (\\S+) \\S+", "write $1");
                    return inner.apply(with(Bytes.utf8(blind), command));
                }
            };
        }
    }

    /** J6: refuses every compare-and-set, also one whose value fits. */
    public static final class RefusedSet extends Provider {
        @Override
        public StateMachine create(Limits limits) {
            return new BrokenMachine(new RegisterService()) {
                @Override
                Bytes execute(Command command) {
                    String unfit = command.bytes().toUtf8().replaceFirst("cas (\\S+) \\S+", "cas $1 99");
                    return inner.apply(with(Bytes.utf8(unfit), command));
                }
            };
        }
    }
}
