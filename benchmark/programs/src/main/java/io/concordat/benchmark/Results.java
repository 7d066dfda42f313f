package io.concordat.benchmark;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/** The JSON lines of one run; benchmark/README.md describes them. */
final class Results {
    static final String PEER = "jgroups-raft";
    private static final int WARM_PASSES = 3;

    private final Map<String, Map<String, List<Pass>>> passesBySystemAndPoint = new LinkedHashMap<>();
    private final Map<String, Double> residentMib = new LinkedHashMap<>();
    private String machine = "";
    private long failed;

    private record Pass(double rate, double p99Millis) {}

    /** Rates are operations per second. */
    record Summary(double early, double warm, double p99Millis) {}

    private Results() {}

    static Results read(Path file) throws IOException {
        Results results = new Results();
        ObjectMapper json = new ObjectMapper();
        List<String> lines = Files.readAllLines(file);
        for (int i = 0; i < lines.size(); i++) {
            try {
                results.add(json.readTree(lines.get(i)));
            } catch (JsonProcessingException | IllegalArgumentException e) {
                throw new IOException("line " + (i + 1) + " is no result: " + e.getMessage(), e);
            }
        }
        if (results.systems().isEmpty()) {
            throw new IOException("it holds no measurement");
        }
        return results;
    }

    private void add(JsonNode line) {
        if (line.has("machine")) {
            machine = line.required("machine").asText();
        } else if (line.has("residentKiB")) {
            residentMib.put(
                    line.required("system").asText(),
                    line.required("residentKiB").asDouble() / 1024);
        } else if (!line.isMissingNode()) {
            int sessions = line.required("sessions").asInt();
            String point = sessions > 1
                    ? sessions + " clients"
                    : String.format(
                            Locale.ROOT,
                            "%,d outstanding",
                            line.required("outstanding").asInt());
            failed += line.path("failed").asLong() + line.path("unknown").asLong();
            passesBySystemAndPoint
                    .computeIfAbsent(line.required("system").asText(), system -> new LinkedHashMap<>())
                    .computeIfAbsent(point, unused -> new ArrayList<>())
                    .add(new Pass(
                            line.required("opsPerSecond").asDouble(),
                            line.requiredAt("/latencyMicros/p99").asDouble() / 1_000));
        }
    }

    String machine() {
        return machine;
    }

    /** Operations without a reply, of all systems. */
    long failed() {
        return failed;
    }

    List<String> systems() {
        return List.copyOf(passesBySystemAndPoint.keySet());
    }

    /** The points that every system has reached. */
    List<String> points() {
        return passesBySystemAndPoint.values().stream()
                .flatMap(points -> points.keySet().stream())
                .distinct()
                .filter(point -> passesBySystemAndPoint.values().stream().allMatch(each -> each.containsKey(point)))
                .toList();
    }

    /** Of one node. */
    OptionalDouble residentMib(String system) {
        Double mib = residentMib.get(system);
        return mib == null ? OptionalDouble.empty() : OptionalDouble.of(mib);
    }

    /** Early is the second pass, and warm the median of the last three. */
    Summary summary(String system, String point) {
        List<Pass> passes =
                passesBySystemAndPoint.getOrDefault(system, Map.of()).getOrDefault(point, List.of());
        List<Pass> warm = passes.subList(Math.max(0, passes.size() - WARM_PASSES), passes.size());
        Pass early = passes.get(Math.min(1, passes.size() - 1));
        return new Summary(early.rate(), median(warm, Pass::rate), median(warm, Pass::p99Millis));
    }

    /** The rate as a multiple of the peer's; empty without the peer or for the peer itself. */
    String ratio(String system, String point, ToDoubleFunction<Summary> rate) {
        if (system.equals(PEER) || !systems().contains(PEER)) {
            return "";
        }
        double ofPeer = rate.applyAsDouble(summary(PEER, point));
        return ofPeer == 0
                ? ""
                : String.format(Locale.ROOT, "%.2f", rate.applyAsDouble(summary(system, point)) / ofPeer);
    }

    private static double median(List<Pass> passes, ToDoubleFunction<Pass> value) {
        double[] sorted = passes.stream().mapToDouble(value).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
