package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.Bank;
import java.math.BigInteger;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks each read of a bank by itself. That decides all but the order of a strict bank. */
final class BankDecider implements Decider {
    @Override
    public String name() {
        return "bank-totals";
    }

    @Override
    public <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        if (!(problem.model() instanceof Bank bank)) {
            return Optional.empty();
        }
        List<Operation> reads = problem.operations().stream()
                .filter(o -> o.required() && o.f().equals("read") && o.result() != null)
                .toList();
        BigInteger total = bank.total() == null ? usualTotal(reads) : bank.total();
        for (Operation read : reads) {
            Optional<String> objection = bank.objection(read, total);
            if (objection.isPresent()) {
                return Optional.of(new Verdict.Invalid(read, objection.get(), name()));
            }
        }
        return bank.strict() ? Optional.empty() : Optional.of(new Verdict.Valid(problem.operations(), name()));
    }

    /** The most frequent one, so that the odd read is named even if it comes first. */
    private static BigInteger usualTotal(List<Operation> reads) {
        Map<BigInteger, Integer> counts = new LinkedHashMap<>();
        reads.forEach(read -> counts.merge(Bank.sum(read), 1, Integer::sum));
        return counts.isEmpty()
                ? BigInteger.ZERO
                : Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }
}
