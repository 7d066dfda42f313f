package io.concordat.cli.backup;

import picocli.CommandLine.Option;

/** The lower bound for new fences: mixed into restore and recover. */
final class FloorOption {
    @Option(
            names = "--floor",
            paramLabel = "N",
            description = "Start new fences and revisions above N, and above the current time in microseconds."
                    + " Use it if the clock is behind, or was ahead at an earlier restore.")
    long least;
}
