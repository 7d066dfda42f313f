package io.concordat.client.internal.link;

import io.concordat.transport.Frame;
import io.concordat.transport.internal.QueryFrames;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The queries for one connection that wait for others to share their frame. Confined to the client's loop. */
final class SharedQueries {
    private final Consumer<Frame> link;
    private List<Frame> waiting = new ArrayList<>();
    private int sizes;

    SharedQueries(Consumer<Frame> link) {
        this.link = link;
    }

    void add(Frame query) {
        int size = QueryFrames.sizeOf(query);
        if (!QueryFrames.fit((long) sizes + size)) {
            send();
        }
        waiting.add(query);
        sizes += size;
    }

    void send() {
        if (!waiting.isEmpty()) {
            Frame all = QueryFrames.join(waiting, sizes);
            waiting = new ArrayList<>();
            sizes = 0;
            link.accept(all);
        }
    }
}
