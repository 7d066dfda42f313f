package io.concordat.benchmark.turns;

import com.fasterxml.jackson.databind.JsonNode;
import io.concordat.benchmark.load.Operation;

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
        double p99Micros,
        double nodesMicros,
        double clientMicros,
        double othersPercent,
        long failed) {

    static Turn of(JsonNode json) {
        return new Turn(
                json.required("system").asText(),
                new Point(
                        Operation.valueOf(json.path("operation").asText(Operation.COMMAND.name())),
                        json.required("sessions").asInt(),
                        json.required("outstanding").asInt(),
                        json.path("syncDelayMillis").asInt()),
                json.required("opsPerSecond").asDouble(),
                json.required("latencyMicros").required("p99").asDouble(),
                json.path("serverCpuMicrosPerOp").asDouble(Double.NaN),
                json.path("clientCpuMicrosPerOp").asDouble(Double.NaN),
                json.path("otherLoadPercent").asDouble(Double.NaN),
                json.path("failed").asLong() + json.path("unknown").asLong());
    }
}
