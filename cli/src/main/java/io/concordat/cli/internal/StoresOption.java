package io.concordat.cli.internal;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** For the commands that read a stopped member. */
public final class StoresOption {
    @Option(
            names = "--stores",
            paramLabel = "DIR",
            description = "The member's directory of stores, if it is not data/stores. It is only read.")
    public @Nullable Path directory;
}
