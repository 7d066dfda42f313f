package io.concordat.acceptance.operator;

import io.concordat.api.Node;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** One host of the cluster. {@link Site} starts and stops its node. */
final class Member {
    final int id;
    final Path home;
    final BookingListener listener;

    /** The first of its ten ports. */
    volatile int port;

    volatile @Nullable Node node;
    volatile long epochAtStop;

    Member(int id, Path home, int port, BookingListener listener) {
        this.id = id;
        this.home = home;
        this.port = port;
        this.listener = listener;
    }

    Path data() {
        return home.resolve("data");
    }

    @Override
    public String toString() {
        return "node:" + id;
    }
}
