package io.concordat.jepsen.run;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Problem;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.check.Window;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.internal.CallModel;
import io.concordat.jepsen.internal.RecordedValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What led to the operation that no order explains. A build's log is often all that remains of a failed test. */
final class ViolationContext {
    private static final int SHOWN = 10;

    private ViolationContext() {}

    /** Further lines of the reason, each after a line break. */
    static String of(Judgement judgement, @Nullable Window<?> window) {
        Judgement.Part<?> part = judgement.decisive();
        if (part == null || !(part.verdict() instanceof Verdict.Invalid invalid)) {
            return "";
        }
        Operation culprit = window == null ? invalid.culprit() : window.culprit();
        Quotations quotations = new Quotations(null);
        StringBuilder lines = new StringBuilder();
        if (culprit.result() instanceof RecordedValue reply) {
            reply.objection().ifPresent(why -> lines.append("\nIn one of the orders that were tried, ")
                    .append(why));
        }
        Problem<?> object = part.problem();
        List<Operation> before = object.operations().stream()
                .filter(each -> each.called() < culprit.returned() && each.id() != culprit.id())
                .filter(each -> !object.model().readOnly(each) && !CallModel.isQuery(each))
                .toList();
        if (!before.isEmpty()) {
            lines.append("\nThe last calls that may have changed this object before ")
                    .append(quotations.text(culprit))
                    .append(':');
            before.subList(Math.max(0, before.size() - SHOWN), before.size())
                    .forEach(each -> lines.append("\n  ").append(quotations.text(each)));
        }
        return lines.toString();
    }
}
