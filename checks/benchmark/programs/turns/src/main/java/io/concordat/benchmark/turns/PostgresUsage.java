package io.concordat.benchmark.turns;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The CPU time and memory of PostgreSQL's servers, which fork a process for each connection. Needs Linux. */
final class PostgresUsage {
    private static final long NANOS_PER_TICK = 10_000_000;

    private PostgresUsage() {}

    /** Includes the children that have ended, such as those that vacuum. */
    static long cpuNanos(List<Process> servers) {
        return files(servers, "stat")
                .flatMap(PostgresUsage::readUnlessEnded)
                .map(stat -> stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                // utime, stime, cutime and cstime
                .flatMap(fields -> Arrays.stream(fields, 11, 15))
                .mapToLong(ticks -> Long.parseLong(ticks) * NANOS_PER_TICK)
                .sum();
    }

    /** Adds up the proportional set sizes, so that a shared page counts once. */
    static long residentKib(List<Process> servers) throws IOException {
        // In a container, even root may not read these files of another user.
        List<String> cat = new ArrayList<>(Plan.words("as-postgres"));
        cat.add("cat");
        files(servers, "smaps_rollup").forEach(file -> cat.add(file.toString()));
        Process reader = new ProcessBuilder(cat).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader lines = reader.inputReader(StandardCharsets.US_ASCII)) {
            return lines.lines()
                    .filter(line -> line.startsWith("Pss:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        }
    }

    private static Stream<Path> files(List<Process> servers, String name) {
        return servers.stream()
                .flatMap(server -> Stream.concat(Stream.of(server.toHandle()), server.children()))
                .map(process -> Path.of("/proc", Long.toString(process.pid()), name));
    }

    private static Stream<String> readUnlessEnded(Path file) {
        try {
            return Stream.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Stream.empty();
        }
    }
}
