package io.concordat.cli.cluster;

import io.concordat.cli.internal.ResultCommand;
import io.concordat.files.ConfigRefused;
import io.concordat.node.Founding;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ClientLines;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Generates keys on the machine that will use them. */
@Command(
        name = "prepare",
        description = "Generate the keys of a member, an administrator or a client, and print their public line."
                + " `found`, `member add --line` and `client add --line` read it.",
        footer = {
            "",
            "Examples:",
            "  concordat prepare a --self a=h1:7400 > a.txt",
            "  concordat prepare ops --admin > ops.txt",
            "  concordat prepare shop --client --name shop > shop.txt"
        })
public final class PrepareCommand extends ResultCommand {
    @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
    private Path directory = Path.of("");

    @Option(
            names = "--self",
            paramLabel = "NAME=HOST:PORT",
            description = "Prepare a member with this name and address.")
    private @Nullable String self;

    @Option(names = "--admin", description = "Prepare an administrator.")
    private boolean admin;

    @Option(names = "--client", description = "Prepare a client.")
    private boolean client;

    @Option(names = "--name", paramLabel = "N", description = "The name of the administrator or the client.")
    private String name = "";

    @Override
    public Integer call() throws IOException {
        if (self == null ? admin == client : admin || client || !name.isEmpty()) {
            throw ConfigRefused.usage(
                    "a directory is prepared for one member, administrator or client",
                    "--self NAME=HOST:PORT, or --admin [--name N], or --client [--name N]");
        }
        String line = self != null
                ? Founding.prepare(directory, self)
                : admin ? Founding.prepareAdministrator(directory, name) : ClientLines.prepareClient(directory, name);
        output.result(Json.object("directory", directory.toString(), "line", line), line);
        return 0;
    }
}
