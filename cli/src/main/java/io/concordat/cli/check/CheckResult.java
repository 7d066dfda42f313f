package io.concordat.cli.check;

import io.concordat.cli.internal.Output;
import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Explanation;
import io.concordat.jepsen.check.Interpretation;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.Transactions;
import io.concordat.node.internal.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What {@code jepsen check} prints about one file. Remarks go to stderr.
 * Text is printed as soon as it is known, but the JSON object only at the end.
 */
final class CheckResult {

    private final Path file;
    private final Map<String, Object> fields;
    private final List<String> remarks = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Output output;
    private String understood = "";
    private Quotations quotations = new Quotations(null);

    CheckResult(Path file, String model, String checker, Output output) {
        this.output = output;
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
        quotations = new Quotations(recording);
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
        String model = interpretation.modelName();
        if (interpretation.model() instanceof Transactions transactions) {
            fields.put("consistency", transactions.level().word());
            model += " (" + transactions.level().word() + ")";
        }
        understood = String.format(
                Locale.ROOT,
                "%s: %s, model %s, %d %s%s, initial state %s, nil means %s; %d ok, %d fail, %d info",
                read,
                format,
                model,
                keys,
                keys == 1 ? "key" : "keys",
                interpretation.independent() ? " in [key value] pairs" : "",
                interpretation.initial(),
                nil,
                ok,
                history.failed(),
                info);
    }

    void judged(Judgement judgement, long nanos) {
        fields.put("valid", valid(judgement));
        fields.put("engine", String.join("+", judgement.engines()));
        verdict(nanos);
        if (judgement.validity() == Validity.UNKNOWN) {
            reason(why(judgement));
        }
    }

    void undecided(String reason, long nanos) {
        verdict(nanos);
        reason(reason);
    }

    private void verdict(long nanos) {
        fields.put("seconds", nanos / 1e9);
        text(String.format(
                Locale.ROOT,
                "%s\t%s operations\t%.2f s\t%s",
                fields.get("valid"),
                fields.get("operations"),
                nanos / 1e9,
                SafeText.escaped(file.toString())));
    }

    void explained(Explanation explanation) {
        fields.putAll(explanation.fields());
        text(explanation.text().indent(2).stripTrailing());
    }

    private void text(String lines) {
        if (!output.json()) {
            output.result(fields, lines);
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
            text("  " + printable(reason));
        }
    }

    void note(String note) {
        notes.add(printable(note));
        fields.put("notes", notes);
        remarks.add(file + ": note: " + note);
    }

    void finish() {
        if (output.json()) {
            output.result(fields, "");
        } else if (!understood.isEmpty()) {
            Output.say(printable(understood));
        }
        remarks.forEach(remark -> Output.say(printable(remark)));
    }

    static String printable(String text) {
        return Quotations.printable(text);
    }

    private static Object valid(Judgement judgement) {
        return judgement.validity() == Validity.UNKNOWN ? "unknown" : judgement.validity() == Validity.VALID;
    }

    private String why(Judgement judgement) {
        if (judgement.decisive() == null) {
            return "";
        }
        Verdict verdict = judgement.decisive().verdict();
        if (verdict instanceof Verdict.Invalid invalid) {
            return "cannot be placed: " + quotations.withPlace(invalid.culprit())
                    + (invalid.reason().isEmpty() ? "" : "; " + invalid.reason());
        }
        return verdict instanceof Verdict.Unknown unknown
                ? unknown.cause()
                        + (unknown.position() > 0 ? ", at event " + unknown.position() + " in " + unknown.engine() : "")
                : "";
    }
}
