package io.concordat.benchmark.load;

/**
 * A summary of transfers, whatever their order.
 *
 * @param checksum what they add to the sum of all {@link Transfer#weighted} balances
 */
public record Tally(long transfers, long checksum) {
    public static final Tally NONE = new Tally(0, 0);

    public static Tally of(Transfer transfer) {
        long cents = transfer.cents();
        return new Tally(1, Transfer.weighted(transfer.to(), cents) - Transfer.weighted(transfer.from(), cents));
    }

    public static Tally of(Iterable<Transfer> transfers) {
        Tally sum = NONE;
        for (Transfer transfer : transfers) {
            sum = sum.plus(of(transfer));
        }
        return sum;
    }

    public static Tally parse(String transfers, String checksum) {
        return new Tally(Long.parseLong(transfers), Long.parseLong(checksum));
    }

    public Tally plus(Tally other) {
        return new Tally(transfers + other.transfers, checksum + other.checksum);
    }

    public String words() {
        return transfers + " " + checksum;
    }
}
