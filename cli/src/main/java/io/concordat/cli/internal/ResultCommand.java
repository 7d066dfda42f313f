package io.concordat.cli.internal;

import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that prints results. Returns its exit status. */
public abstract class ResultCommand implements Callable<Integer> {
    @Mixin
    protected final Output output = new Output();

    /** One that asks a cluster for them. */
    public abstract static class ClientCommand extends ResultCommand {
        @Mixin
        protected final ClientOptions target = new ClientOptions();
    }
}
