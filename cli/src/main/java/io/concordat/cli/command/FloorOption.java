package io.concordat.cli.command;

import picocli.CommandLine.Option;

/** The lower bound for new fences: mixed into restore and recover. */
final class FloorOption {
    @Option(
            names = "--floor",
            paramLabel = "N",
            description = "New fences and revisions are above N, and above the clock in microseconds. For a clock that"
                    + " is behind, or was ahead at an earlier restore.")
    long least;
}
