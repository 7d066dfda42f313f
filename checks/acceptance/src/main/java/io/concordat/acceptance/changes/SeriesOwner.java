package io.concordat.acceptance.changes;

import io.concordat.Concordat;

/** The successor of {@link SeriesMember}, with the same arguments. Its node owns the store. */
public final class SeriesOwner {
    private SeriesOwner() {}

    public static void main(String[] args) throws Exception {
        SeriesMember.run(Concordat.onDisk(Series::new), args);
    }
}
