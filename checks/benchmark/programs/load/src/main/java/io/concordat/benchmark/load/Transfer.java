package io.concordat.benchmark.load;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** A payment from one account to another. Its id makes it safe to repeat. */
public record Transfer(UUID id, String from, String to, long cents, String purpose) {
    public static final int ACCOUNTS = 100_000;

    private static final String PREFIX = "account-";

    static Transfer random(int firstAccount, int accounts) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new Transfer(
                new UUID(random.nextLong(), random.nextLong()),
                account(firstAccount + random.nextInt(accounts)),
                account(firstAccount + random.nextInt(accounts)),
                random.nextInt(1, 10_000),
                "rent");
    }

    public static String account(int number) {
        return PREFIX + number;
    }

    /** A plain sum of balances stays 0 even if no money moves, so checksums give each account another weight. */
    public static long weighted(String account, long cents) {
        return cents * (1 + Integer.parseInt(account, PREFIX.length(), account.length(), 10));
    }
}
