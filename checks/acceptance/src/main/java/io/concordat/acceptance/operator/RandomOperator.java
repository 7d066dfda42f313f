package io.concordat.acceptance.operator;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The program of random-operator.sh. It takes a new directory, a log file, the first of 100 free ports, and then either
 * a seed and a number of steps, or the text of a {@link Plan}. It prints what it has counted as JSON, and exits with 7
 * after a fault. A seed decides the plan, but not the timing.
 */
public final class RandomOperator {
    private RandomOperator() {}

    public static void main(String[] args) throws Exception {
        PrintStream out = System.out;
        Plan plan;
        try {
            plan = args.length == 5
                    ? Plan.generate(Long.parseLong(args[3]), Integer.parseInt(args[4]))
                    : Plan.parse(args[3]);
        } catch (IllegalArgumentException e) {
            System.err.println("the plan cannot be read: " + e.getMessage());
            System.exit(2);
            return;
        }
        Findings findings = new Findings(System.err, new PrintStream(args[1], StandardCharsets.UTF_8));
        findings.say("PLAN='" + plan + "'");
        Path work = Files.createDirectory(Path.of(args[0])).toRealPath();
        Site site = new Site(work, Integer.parseInt(args[2]), plan.setUp(), findings);
        MemberLogs.watch(findings, site.transfers);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> findings.fault("uncaught", failure));
        new Run(site).follow(plan);
        out.println(findings.json());
        // After a fault the members still run. An orderly stop would change their files, and might hang.
        Runtime.getRuntime().halt(findings.hasFaults() ? 7 : 0);
    }
}
