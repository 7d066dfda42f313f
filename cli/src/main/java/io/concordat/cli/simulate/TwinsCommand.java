package io.concordat.cli.simulate;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.Protocols;
import io.concordat.simulation.internal.twins.Scenario;
import io.concordat.simulation.internal.twins.Scenario.Scope;
import io.concordat.simulation.internal.twins.Twins;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Copies under one identity, in networks that split round by round. */
@Command(
        name = "twins",
        description = "Test PBFT with duplicated members, under all partitions or under random ones.",
        footer = {
            "",
            "Examples:",
            "  concordat twins                                  four members, one twin, four rounds, completely",
            "  concordat twins --rounds 12 --seeds 1..100000    longer, random scenarios",
            "  concordat twins --twins 2 --seeds 1..1000        must find something: two of four are too many"
        })
public final class TwinsCommand extends ResultCommand {
    private static final int MAX_NAMED = 10;

    @Option(names = "--nodes", paramLabel = "N", description = "The number of members (default 4).")
    private int nodes = 4;

    @Option(
            names = "--twins",
            paramLabel = "N",
            description = "The number of members that run as two replicas (default 1).")
    private int twins = 1;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "The number of rounds, each with its own partition (default 4).")
    private int rounds = 4;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "Run random scenarios from these seeds, instead of all scenarios.")
    private @Nullable String seeds;

    @Option(
            names = "--scenario",
            paramLabel = "I",
            description = "Run only the scenario with this number, which a failure prints.")
    private @Nullable Long scenario;

    @Override
    public Integer call() {
        Scope scope = scope();
        Twins played = new Twins(Protocols.named("pbft"));
        ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
        AtomicLong failed = new AtomicLong();
        LongFunction<@Nullable Scenario> scenarios = seeds == null
                ? number -> {
                    Scenario one = scope.at(number);
                    return scope.first(one) ? one : null;
                }
                : scope::random;
        Seeds range = range(scope);
        long began = System.nanoTime();
        int cores = range.forEach(number -> {
            Scenario one = scenarios.apply(number);
            String violation = one == null ? null : played.run(one);
            if (violation != null && failed.incrementAndGet() <= MAX_NAMED) {
                failures.add((seeds == null ? "scenario " : "seed ") + number + " (" + one + "): " + violation);
            }
            return true;
        });
        double wall = (System.nanoTime() - began) / 1e9;
        failures.forEach(failure -> output.failed(new CommandFailed(
                ErrorCode.VERIFICATION_FAILED, failure, "agreement, and progress once the network is whole")));
        Map<String, Object> result = Json.object("nodes", nodes, "twins", twins, "rounds", rounds);
        result.put("complete", seeds == null && scenario == null);
        result.put("scenarios", played.scenarios());
        result.put("failures", failed.get());
        result.put("accusations", played.contradictions());
        result.put("wallSeconds", wall);
        result.put("cores", cores);
        result.put("scenariosPerSecondAndCore", played.scenarios() / wall / cores);
        output.result(
                result,
                played.scenarios() + " scenarios, " + failed.get() + " failures, " + played.contradictions()
                        + " contradictions kept, " + Math.round(played.scenarios() / wall) + " scenarios per second");
        return failed.get() == 0 ? 0 : ErrorCode.VERIFICATION_FAILED.exit();
    }

    private Scope scope() {
        try {
            return new Scope(nodes, twins, rounds);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "see `concordat twins --help`");
        }
    }

    private Seeds range(Scope scope) {
        Long one = scenario;
        if (one != null) {
            return new Seeds(one, one);
        }
        return seeds == null ? new Seeds(0, scope.size() - 1) : Seeds.of(null, seeds);
    }
}
