package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.Bank;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Checks each read of a bank by itself. That decides all but the order of a strict bank. */
final class BankDecider implements ExplainingDecider {
    @Override
    public String name() {
        return "bank-totals";
    }

    @Override
    public <S> Optional<Verdict> decide(
            Problem<S> problem, SearchBudget budget, List<Operation> failed, Consumer<Anomaly> proof) {
        if (!(problem.model() instanceof Bank bank)) {
            return Optional.empty();
        }
        List<Operation> reads = problem.operations().stream()
                .filter(o -> o.required() && o.f().equals("read") && o.result() != null)
                .toList();
        // A read that omits an account makes that account unknown, so its wrong total must be found first.
        return reads.stream()
                .flatMap(read -> wrongBalances(bank, read, reads.get(0)).stream())
                .findFirst()
                .or(() -> reads.stream()
                        .flatMap(read -> unknownAccount(bank, read).stream())
                        .findFirst())
                .map(anomaly -> refute(anomaly, proof))
                .or(() -> bank.strict()
                        ? Optional.empty()
                        : Optional.of(new Verdict.Valid(problem.operations(), name())));
    }

    private static Optional<Anomaly> wrongBalances(Bank bank, Operation read, Operation first) {
        BigDecimal sum = Bank.sum(read);
        BigDecimal total = Objects.requireNonNullElseGet(bank.total(), () -> Bank.sum(first));
        Optional<String> objection = bank.objection(read);
        if (objection.isPresent() || sum.compareTo(total) == 0) {
            return objection.map(wrong -> Anomaly.of("In A, " + wrong + ".", read));
        }
        String found = "The balances in A add up to " + sum.toPlainString() + ", but ";
        return Optional.of(
                bank.total() == null
                        ? Anomaly.of(
                                found + "those in the first read, B, to " + total.toPlainString() + ".", read, first)
                        : Anomaly.of(found + "the bank holds " + total.toPlainString() + ".", read));
    }

    private static Optional<Anomaly> unknownAccount(Bank bank, Operation read) {
        return bank.stranger(read)
                .map(account -> Anomaly.of(
                        "A shows money in the unknown account " + account + ". The bank's accounts are "
                                + SafeText.excerpt(
                                        String.join(", ", new TreeSet<>(Objects.requireNonNull(bank.accounts()))))
                                + ".",
                        read));
    }
}
