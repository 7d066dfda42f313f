package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Jepsen's bank: {@code transfer} {:from a :to b :amount n}, and {@code read} of all balances. Every read must have
 * the same total, and a balance for each account in it. A history does not say how the money was distributed at the
 * start, so the first read decides that.
 *
 * @param total null when the first read decides it
 * @param accounts the accounts that may hold money; null for any
 * @param overdrafts whether a balance may be negative
 * @param strict whether reads must also show exactly the transfers before them; Jepsen does not check that
 */
public record Bank(@Nullable BigDecimal total, @Nullable Set<String> accounts, boolean overdrafts, boolean strict)
        implements Model<Bank.Books> {
    /** Adding 1 to a number with a huge exponent would fill the heap. */
    private static final int LARGEST_EXPONENT = 1_000;

    /**
     * @param total null before the first read
     * @param balances after the first read, those other than 0; before it, the changes since the start. Only a strict
     *     bank keeps them.
     */
    public record Books(@Nullable BigDecimal total, Map<String, BigDecimal> balances) {}

    @Override
    public Books initial() {
        return new Books(null, Map.of());
    }

    @Override
    public @Nullable Books step(Books books, Operation operation) {
        if (operation.f().equals("transfer")) {
            return strict ? transferred(books, operation) : books;
        }
        if (!operation.f().equals("read")) {
            throw operation.unknownTo("bank");
        }
        if (operation.result() == null) {
            return books;
        }
        BigDecimal expected = total == null ? books.total : total;
        if (objection(operation).isPresent()
                || stranger(operation).isPresent()
                || (expected != null && expected.compareTo(sum(operation)) != 0)) {
            return null;
        }
        Books seen = new Books(sum(operation), strict ? withoutZeros(balances(operation)) : Map.of());
        return books.total == null || books.equals(seen) ? seen : null;
    }

    /** What is wrong with a single balance of a read. */
    public Optional<String> objection(Operation read) {
        for (Map.Entry<String, @Nullable BigDecimal> account : balances(read).entrySet()) {
            BigDecimal balance = account.getValue();
            if (balance == null) {
                return Optional.of("account " + account.getKey() + " has no balance");
            }
            if (!overdrafts && balance.signum() < 0) {
                return Optional.of(
                        "account " + account.getKey() + " has the negative balance " + balance.toPlainString());
            }
        }
        return Optional.empty();
    }

    /** An unknown account in which a read shows money. */
    public Optional<String> stranger(Operation read) {
        return withoutZeros(balances(read)).keySet().stream()
                .filter(account -> accounts != null && !accounts.contains(account))
                .findFirst();
    }

    /** Unless the accounts were given, they are those that a transfer names or that every read of a bank shows. */
    public Bank withAccountsOf(List<Operation> operations) {
        if (accounts != null) {
            return this;
        }
        Set<String> known = new HashSet<>();
        Map<@Nullable Object, Set<String>> alwaysRead = new HashMap<>();
        for (Operation o : operations) {
            if (o.f().equals("read") && o.result() != null) {
                Set<String> shown = balances(o).keySet();
                alwaysRead.computeIfAbsent(o.key(), key -> new HashSet<>(shown)).retainAll(shown);
            } else if (o.f().equals("transfer")) {
                if (!(o.argument() instanceof Map<?, ?> transfer) || !transfer.containsKey(Keyword.of("to"))) {
                    // A transfer in another form may have opened any account.
                    return this;
                }
                known.add(account(transfer.get(Keyword.of("from"))));
                known.add(account(transfer.get(Keyword.of("to"))));
            }
        }
        alwaysRead.values().forEach(known::addAll);
        return new Bank(total, known, overdrafts, strict);
    }

    /** The total that a read shows. */
    public static BigDecimal sum(Operation read) {
        return withoutZeros(balances(read)).values().stream()
                .reduce(BigDecimal.ZERO, BigDecimal::add)
                .stripTrailingZeros();
    }

    /** Older tests read a vector, in which the position is the account. */
    private static Map<String, @Nullable BigDecimal> balances(Operation read) {
        Map<String, @Nullable BigDecimal> balances = new TreeMap<>();
        if (read.result() instanceof Map<?, ?> map) {
            map.forEach((account, balance) -> balances.put(account(account), money(read, balance)));
        } else if (read.result() instanceof List<?> list) {
            list.forEach(balance -> balances.put(String.valueOf(balances.size()), money(read, balance)));
        } else {
            throw read.malformed("a map from accounts to balances");
        }
        return balances;
    }

    private static @Nullable BigDecimal money(Operation operation, @Nullable Object value) {
        return value == null
                ? null
                : amount(value)
                        .orElseThrow(
                                () -> operation.malformed("an integer or a decimal number, not " + Edn.write(value)));
    }

    /** A number by its decimal digits, so that 0.1 and 0.2 add up to 0.3. Empty for other values. */
    public static Optional<BigDecimal> amount(Object value) {
        return value instanceof Number number && Double.isFinite(number.doubleValue())
                ? Optional.of(new BigDecimal(number.toString()))
                        .filter(exact -> Math.abs((long) exact.scale()) <= LARGEST_EXPONENT)
                : Optional.empty();
    }

    /** In JSON the account 0 of a transfer is the name "0" in a read. */
    public static String account(@Nullable Object name) {
        return name instanceof Keyword keyword ? keyword.name() : String.valueOf(name);
    }

    private static Map<String, BigDecimal> withoutZeros(Map<String, ? extends @Nullable BigDecimal> balances) {
        Map<String, BigDecimal> kept = new TreeMap<>();
        balances.forEach((account, balance) -> {
            if (balance != null && balance.signum() != 0) {
                kept.put(account, balance.stripTrailingZeros());
            }
        });
        return kept;
    }

    private static Books transferred(Books books, Operation transfer) {
        BigDecimal amount = Objects.requireNonNull(money(transfer, field(transfer, "amount")));
        Map<String, BigDecimal> balances = new TreeMap<>(books.balances);
        balances.merge(account(field(transfer, "from")), amount.negate(), BigDecimal::add);
        balances.merge(account(field(transfer, "to")), amount, BigDecimal::add);
        return new Books(books.total, withoutZeros(balances));
    }

    private static Object field(Operation transfer, String name) {
        Object value = transfer.argument() instanceof Map<?, ?> map ? map.get(Keyword.of(name)) : null;
        if (value == null) {
            throw transfer.malformed("{:from account :to account :amount number}");
        }
        return value;
    }

    /** The first read changes what is known, so only a read without a result counts here. */
    @Override
    public boolean readOnly(Operation operation) {
        return operation.f().equals("read") ? operation.result() == null : !strict;
    }

    @Override
    public @Nullable Object effect(Operation operation) {
        return strict && operation.f().equals("transfer") ? operation.argument() : null;
    }

    @Override
    public String describe(Books books) {
        if (books.total == null) {
            return total == null ? "as in the reads" : "a total of " + total.toPlainString();
        }
        return strict
                ? books.balances.entrySet().stream()
                        .map(account ->
                                account.getKey() + " " + account.getValue().toPlainString())
                        .collect(Collectors.joining(", ", "{", "}"))
                : "a total of " + books.total.toPlainString();
    }
}
