package io.concordat.cli.cluster;

import io.concordat.cli.ResultCommand;
import io.concordat.files.ConfigRefused;
import io.concordat.node.Founding;
import io.concordat.node.Json;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The first step of a founding. */
@Command(
        name = "prepare",
        description = "Generate the keys of one founder of a cluster, and print its public line for `concordat found`.",
        footer = {
            "",
            "Examples:",
            "  concordat prepare a --self a=h1:7400 > a.txt",
            "  concordat prepare ops --admin > ops.txt"
        })
public final class PrepareCommand extends ResultCommand {
    @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
    private Path directory = Path.of("");

    @Option(names = "--self", paramLabel = "NAME=HOST:PORT", description = "This founder's name and address.")
    private @Nullable String self;

    @Option(names = "--admin", description = "Prepare the cluster's administrator instead of a founder.")
    private boolean admin;

    @Override
    public Integer call() throws IOException {
        if (admin == (self != null)) {
            throw ConfigRefused.usage(
                    "a directory is prepared for either a founder or the administrator",
                    "--self NAME=HOST:PORT, or --admin");
        }
        String line = self == null ? Founding.prepareAdministrator(directory) : Founding.prepare(directory, self);
        output.result(Json.object("directory", directory.toString(), "line", line), line);
        return 0;
    }
}
