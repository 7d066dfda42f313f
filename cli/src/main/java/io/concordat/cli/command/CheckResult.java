package io.concordat.cli.command;

import io.concordat.cli.Output;
import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Interpretation;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.node.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What {@code jepsen check} prints about one file. Remarks go to stderr. */
final class CheckResult {
    private static final int LONGEST_TEXT = 2_000;

    private final Path file;
    private final Map<String, Object> fields;
    private final List<String> remarks = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> cycleLines = new ArrayList<>();
    private String understood = "";

    CheckResult(Path file, String model, String checker) {
        this.file = file;
        fields = Json.object(
                "file",
                file.toString(),
                "valid",
                "unknown",
                "operations",
                0,
                "model",
                model,
                "checker",
                checker,
                "seconds",
                0,
                "engine",
                "");
    }

    void understood(Path read, Recording recording, Interpretation interpretation) {
        History history = recording.history();
        String format = recording.format();
        long ok = history.operations().stream().filter(Operation::completed).count();
        long info = history.operations().size() - ok;
        long keys = interpretation.keys();
        String nil = interpretation.nilIsAbsent() ? "absent" : "any";
        fields.putAll(Json.object(
                "operations",
                history.invocations(),
                "model",
                interpretation.modelName(),
                "read",
                read.toString(),
                "format",
                format,
                "independent",
                interpretation.independent(),
                "keys",
                keys,
                "initial",
                interpretation.initial(),
                "nil",
                nil,
                "ok",
                ok,
                "fail",
                history.failed(),
                "info",
                info));
        understood = String.format(
                Locale.ROOT,
                "%s: %s, model %s, %d %s%s, initial state %s, nil means %s; %d ok, %d fail, %d info",
                read,
                format,
                interpretation.modelName(),
                keys,
                keys == 1 ? "key" : "keys",
                interpretation.independent() ? " in [key value] pairs" : "",
                interpretation.initial(),
                nil,
                ok,
                history.failed(),
                info);
    }

    void judged(Judgement judgement) {
        fields.put("valid", valid(judgement));
        fields.put("engine", String.join("+", judgement.engines()));
        reason(why(judgement));
    }

    void anomaly(Anomaly anomaly) {
        fields.put("anomaly", anomaly.name());
        List<Map<String, Object>> cycle = new ArrayList<>();
        for (Anomaly.Dependency step : anomaly.cycle()) {
            String transaction = printable(step.transaction().describe());
            cycle.add(Json.object(
                    "operation", transaction, "edge", step.relation().word(), "because", step.reason()));
            cycleLines.add("    " + transaction + "\n      " + step.relation().word() + ": " + step.reason());
        }
        if (!cycle.isEmpty()) {
            fields.put("cycle", cycle);
            cycleLines.add(
                    0, "  " + anomaly.name() + ": each transaction must precede the next, and the last the first");
        }
    }

    void secondOpinion(Judgement byKnossos) {
        fields.put("knossos", valid(byKnossos));
        String why = why(byKnossos);
        remarks.add(file + ": knossos says " + byKnossos.validity().name().toLowerCase(Locale.ROOT)
                + (why.isEmpty() ? "" : ": " + why));
    }

    void reason(String reason) {
        if (!reason.isEmpty()) {
            fields.put("reason", printable(reason));
        }
    }

    void note(String note) {
        notes.add(printable(note));
        fields.put("notes", notes);
        remarks.add(file + ": note: " + note);
    }

    void print(Output output, long nanos) {
        fields.put("seconds", nanos / 1e9);
        String line = String.format(
                Locale.ROOT,
                "%s\t%s operations\t%.2f s\t%s",
                fields.get("valid"),
                fields.get("operations"),
                nanos / 1e9,
                SafeText.escaped(file.toString()));
        if (!cycleLines.isEmpty()) {
            line += "\n" + String.join("\n", cycleLines);
        } else if (fields.containsKey("reason")) {
            line += "\n  " + fields.get("reason");
        }
        output.result(fields, line);
        if (!output.json() && !understood.isEmpty()) {
            Output.say(printable(understood));
        }
        remarks.forEach(remark -> Output.say(printable(remark)));
    }

    static String printable(String text) {
        return SafeText.escaped(SafeText.shortened(text, LONGEST_TEXT));
    }

    private static Object valid(Judgement judgement) {
        return judgement.validity() == Validity.UNKNOWN ? "unknown" : judgement.validity() == Validity.VALID;
    }

    private static String why(Judgement judgement) {
        if (judgement.decisive() == null) {
            return "";
        }
        Verdict verdict = judgement.decisive().verdict();
        if (verdict instanceof Verdict.Invalid invalid) {
            return "cannot be placed: " + invalid.culprit().describe()
                    + (invalid.reason().isEmpty() ? "" : "; " + invalid.reason());
        }
        return verdict instanceof Verdict.Unknown unknown
                ? unknown.cause()
                        + (unknown.position() > 0 ? ", at event " + unknown.position() + " in " + unknown.engine() : "")
                : "";
    }
}
