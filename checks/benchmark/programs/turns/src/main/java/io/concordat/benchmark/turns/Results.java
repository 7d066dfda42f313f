package io.concordat.benchmark.turns;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The results of one run, which need not have reached its end. */
final class Results {
    private final Set<String> systems = new LinkedHashSet<>();
    private final List<Turn> warmUps = new ArrayList<>();
    private final List<Turn> turns = new ArrayList<>();
    private final Map<String, Double> residentMib = new HashMap<>();
    private final Map<String, Long> audited = new HashMap<>();
    private final Map<String, String> droppedOut = new LinkedHashMap<>();
    private String machine = "";
    private Suite suite = Suite.REMOTE;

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
        if (results.turns.isEmpty()) {
            throw new IOException("it holds no measurement");
        }
        return results;
    }

    /** The number of transfers of each system that has passed its audit. */
    Map<String, Long> audited() {
        return audited;
    }

    private void add(JsonNode line) {
        if (line.has("machine")) {
            machine = line.get("machine").asText();
            suite = Suite.ofOption(line.required("suite").asText());
            line.path("systems").forEach(system -> systems.add(system.asText()));
        } else if (line.has("residentKiB")) {
            residentMib.put(
                    line.required("system").asText(), line.get("residentKiB").asDouble() / 1_024);
        } else if (line.has("audited")) {
            audited.put(line.required("system").asText(), line.get("audited").asLong());
        } else if (line.has("droppedOut")) {
            droppedOut.put(
                    line.required("system").asText(), line.get("droppedOut").asText());
        } else if (!line.isMissingNode()) {
            Turn turn = Turn.of(line);
            systems.add(turn.system());
            (line.required("warmUp").asBoolean() ? warmUps : turns).add(turn);
        }
    }

    Suite suite() {
        return suite;
    }

    String machine() {
        return machine;
    }

    List<String> systems() {
        return systems.stream()
                .filter(system -> !system.equals(LatencyLimit.LABEL))
                .toList();
    }

    /** Those at which the system sets the rate. */
    List<Point> points() {
        return allPoints().filter(point -> !point.operation().arrives()).toList();
    }

    /** Those at which the rate is given, and only the latency differs. */
    List<Point> pointsWithArrivals() {
        return allPoints().filter(point -> point.operation().arrives()).toList();
    }

    private Stream<Point> allPoints() {
        return turns.stream().map(Turn::point).distinct();
    }

    int passes() {
        return passesIn(turns.stream().filter(turn -> !turn.point().isDelayed()).toList());
    }

    int delayedPasses() {
        return passesIn(turns.stream().filter(turn -> turn.point().isDelayed()).toList());
    }

    int warmUps() {
        return passesIn(warmUps);
    }

    private static int passesIn(List<Turn> turns) {
        return turns.stream()
                .collect(Collectors.groupingBy(turn -> Map.entry(turn.system(), turn.point())))
                .values()
                .stream()
                .mapToInt(List::size)
                .max()
                .orElse(0);
    }

    /** The reason for each system that has not lasted to the end. */
    Map<String, String> droppedOut() {
        return droppedOut;
    }

    double residentMib(String system) {
        return residentMib.getOrDefault(system, Double.NaN);
    }

    /** Over the measured passes. */
    double median(String system, Point point, ToDoubleFunction<Turn> figure) {
        return median(of(system, point).stream().mapToDouble(figure));
    }

    /** Over all measured turns. */
    double median(ToDoubleFunction<Turn> figure) {
        return median(turns.stream().mapToDouble(figure).filter(Double::isFinite));
    }

    /** For each pass, the rate of {@code system} divided by that of {@code reference}; ascending. */
    double[] ratios(String system, String reference, Point point) {
        List<Turn> own = of(system, point);
        List<Turn> other = of(reference, point);
        return IntStream.range(0, Math.min(own.size(), other.size()))
                .mapToDouble(pass -> own.get(pass).rate() / other.get(pass).rate())
                .sorted()
                .toArray();
    }

    /** In the measured passes. */
    long failed(String system) {
        return turns.stream()
                .filter(turn -> turn.system().equals(system))
                .mapToLong(Turn::failed)
                .sum();
    }

    /** The measured turns, in their order. */
    List<Turn> of(String system, Point point) {
        return turns.stream()
                .filter(turn -> turn.system().equals(system) && turn.point().equals(point))
                .toList();
    }

    static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
