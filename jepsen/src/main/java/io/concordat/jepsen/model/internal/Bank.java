package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.Edn.Keyword;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Jepsen's bank: {@code transfer} {:from a :to b :amount n}, and {@code read} of all balances. Every read must have
 * the same total, and a balance for each account in it. A history does not say how the money was distributed at the
 * start, so the first read decides that.
 *
 * @param total null when the reads decide it
 * @param overdrafts whether a balance may be negative
 * @param strict whether reads must also show exactly the transfers before them; Jepsen does not check that
 */
public record Bank(@Nullable BigInteger total, boolean overdrafts, boolean strict) implements Model<Bank.Books> {
    /**
     * @param total null before the first read
     * @param balances after the first read, those other than 0; before it, the changes since the start. Only a strict
     *     bank keeps them.
     */
    public record Books(@Nullable BigInteger total, Map<String, BigInteger> balances) {}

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
        if (objection(operation, total == null ? books.total : total).isPresent()) {
            return null;
        }
        Books seen = new Books(sum(operation), strict ? withoutZeros(balances(operation)) : Map.of());
        return books.total == null || books.equals(seen) ? seen : null;
    }

    /** What is wrong with a read that has a result, by itself. Any total is right when {@code expected} is null. */
    public Optional<String> objection(Operation read, @Nullable BigInteger expected) {
        Map<String, @Nullable BigInteger> balances = balances(read);
        for (Map.Entry<String, @Nullable BigInteger> account : balances.entrySet()) {
            if (account.getValue() == null) {
                return Optional.of("account " + account.getKey() + " has no balance");
            }
        }
        BigInteger sum = sum(read);
        if (expected != null && !expected.equals(sum)) {
            return Optional.of("the balances add up to " + sum + ", but the bank holds " + expected);
        }
        return withoutZeros(balances).entrySet().stream()
                .filter(account -> !overdrafts && account.getValue().signum() < 0)
                .map(account -> "account " + account.getKey() + " has the negative balance " + account.getValue())
                .findFirst();
    }

    /** The total that a read shows. */
    public static BigInteger sum(Operation read) {
        return withoutZeros(balances(read)).values().stream().reduce(BigInteger.ZERO, BigInteger::add);
    }

    /** Older tests read a vector, in which the position is the account. */
    private static Map<String, @Nullable BigInteger> balances(Operation read) {
        Map<String, @Nullable BigInteger> balances = new TreeMap<>();
        if (read.result() instanceof Map<?, ?> map) {
            map.forEach((account, balance) -> balances.put(account(account), money(read, balance)));
        } else if (read.result() instanceof List<?> list) {
            list.forEach(balance -> balances.put(String.valueOf(balances.size()), money(read, balance)));
        } else {
            throw read.malformed("a map from accounts to balances");
        }
        return balances;
    }

    private static @Nullable BigInteger money(Operation operation, @Nullable Object value) {
        return value == null ? null : BigInteger.valueOf(operation.number(value));
    }

    /** In JSON the account 0 of a transfer is the name "0" in a read. */
    private static String account(@Nullable Object name) {
        return name instanceof Keyword keyword ? keyword.name() : String.valueOf(name);
    }

    private static Map<String, BigInteger> withoutZeros(Map<String, ? extends @Nullable BigInteger> balances) {
        Map<String, BigInteger> kept = new TreeMap<>();
        balances.forEach((account, balance) -> {
            if (balance != null && balance.signum() != 0) {
                kept.put(account, balance);
            }
        });
        return kept;
    }

    private static Books transferred(Books books, Operation transfer) {
        BigInteger amount = BigInteger.valueOf(transfer.number(field(transfer, "amount")));
        Map<String, BigInteger> balances = new TreeMap<>(books.balances);
        balances.merge(account(field(transfer, "from")), amount.negate(), BigInteger::add);
        balances.merge(account(field(transfer, "to")), amount, BigInteger::add);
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
            return total == null ? "as in the reads" : "a total of " + total;
        }
        return strict ? Edn.write(books.balances) : "a total of " + books.total;
    }
}
