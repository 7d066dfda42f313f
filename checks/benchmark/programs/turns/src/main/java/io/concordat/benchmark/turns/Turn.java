package io.concordat.benchmark.turns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.Operation;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * What one turn has measured. A figure that its line lacks is NaN.
 *
 * @param nodesMicros the CPU time of all nodes for one command
 * @param othersPercent the share of all cores that the other systems of the run took meanwhile
 */
record Turn(
        String system,
        Point point,
        double rate,
        double deliveryRate,
        double medianMicros,
        double p99Micros,
        double nodesMicros,
        double clientMicros,
        double othersPercent,
        long failed) {

    static ObjectNode line(String system, Point point, Histogram micros, double seconds) {
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("system", system)
                .put("operation", point.operation().name())
                .put("sessions", point.connections())
                .put("outstanding", point.outstanding())
                .put("syncDelayMillis", point.delays().syncMillis())
                .put("roundTripMillis", point.delays().roundTripMillis())
                .put("slowReads", point.delays().slowReads())
                .put("payloadBytes", point.operation() == Operation.COMMAND ? Connection.PAYLOAD_BYTES : 0)
                .put("seconds", seconds)
                .put("completed", micros.getTotalCount())
                .put("opsPerSecond", micros.getTotalCount() / seconds);
        line.putObject("latencyMicros")
                .put("p50", micros.getValueAtPercentile(50))
                .put("p99", micros.getValueAtPercentile(99))
                .put("p999", micros.getValueAtPercentile(99.9))
                .put("max", micros.getMaxValue());
        return line;
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "%s: %s: %,.0f/s, p99 %,.1f ms, CPU %,.0f us, %d failed",
                point.label(),
                system,
                rate,
                p99Micros / 1_000,
                nodesMicros + clientMicros,
                failed);
    }

    static Turn of(JsonNode json) {
        return new Turn(
                json.required("system").asText(),
                new Point(
                        Operation.valueOf(json.required("operation").asText()),
                        json.required("sessions").asInt(),
                        json.required("outstanding").asInt(),
                        new Delays(
                                json.path("syncDelayMillis").asInt(),
                                json.path("roundTripMillis").asInt(),
                                json.path("slowReads").asBoolean())),
                json.required("opsPerSecond").asDouble(),
                json.path("delivered").asDouble(Double.NaN)
                        / json.path("seconds").asDouble(),
                json.required("latencyMicros").path("p50").asDouble(Double.NaN),
                json.required("latencyMicros").required("p99").asDouble(),
                json.path("serverCpuMicrosPerOp").asDouble(Double.NaN),
                json.path("clientCpuMicrosPerOp").asDouble(Double.NaN),
                json.path("otherLoadPercent").asDouble(Double.NaN),
                json.path("failed").asLong() + json.path("unknown").asLong());
    }
}
