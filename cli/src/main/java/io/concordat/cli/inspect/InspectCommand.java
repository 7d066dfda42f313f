package io.concordat.cli.inspect;

import picocli.CommandLine.Command;

/** Shows stored data. */
@Command(
        name = "inspect",
        description = "Show the commands or the state of a stopped member or a history, without changing a byte.",
        subcommands = {InspectLogCommand.class, InspectStateCommand.class},
        footer = {
            "",
            "Examples:",
            "  concordat inspect log my/node-1 --grep alice",
            "  concordat inspect state my/node-1 --map counter"
        })
public final class InspectCommand {}
