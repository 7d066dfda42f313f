package io.concordat.benchmark.jackson;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.concordat.benchmark.load.PlainMachine;
import io.concordat.benchmark.load.Shop;
import io.concordat.benchmark.load.ShopLoad;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The shop as a peer's users would write it: objects in collections, and plain Jackson for requests and snapshots. */
public final class PlainShop implements Shop, PlainMachine {
    /** A peer takes a snapshot after this many bytes of requests. The default is that of Concordat. */
    public static final int SNAPSHOT_EVERY_BYTES = Integer.getInteger(ShopLoad.SNAPSHOT_BYTES, 64 << 20);

    private static final ObjectMapper CBOR = new CBORMapper().registerModule(new JavaTimeModule());
    private static final List<Class<? extends Request>> KINDS =
            List.of(Place.class, Advance.class, Save.class, Enqueue.class, Take.class);

    private final Map<UUID, Order> orders = new HashMap<>();
    private final Map<UUID, Document> documents = new HashMap<>();
    private final Deque<UUID> queue = new ArrayDeque<>();
    private final Map<String, UUID> byCustomer = new TreeMap<>();
    private final Map<UUID, Timer> timers = new HashMap<>();
    private final Set<Timer> byDeadline =
            new TreeSet<>(Comparator.comparing(Timer::deadline).thenComparing(Timer::id));

    private record Timer(Instant deadline, UUID id) {}

    public static byte[] encode(Request request) throws IOException {
        byte[] fields = CBOR.writeValueAsBytes(request);
        return ByteBuffer.allocate(1 + fields.length)
                .put((byte) KINDS.indexOf(request.getClass()))
                .put(fields)
                .array();
    }

    @Override
    public long execute(ByteBuffer request) {
        Class<? extends Request> kind = KINDS.get(request.get());
        try {
            return serve(CBOR.readValue(new ByteBufferBackedInputStream(request), kind));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Holds the requests that build the state again. */
    @Override
    public Snapshot snapshot() {
        List<Request> requests = new ArrayList<>(orders.size() + documents.size());
        queue.forEach(id -> requests.add(new Enqueue(Objects.requireNonNull(orders.get(id)))));
        orders.values().stream()
                .filter(order -> !timers.containsKey(order.id()))
                .forEach(order -> requests.add(new Place(order)));
        documents.values().forEach(document -> requests.add(new Save(document)));
        return out -> {
            out.writeInt(requests.size());
            for (Request request : requests) {
                byte[] bytes = encode(request);
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        };
    }

    @Override
    public void load(DataInput in) throws IOException {
        // Other records are never removed, so the snapshot replaces them.
        while (!queue.isEmpty()) {
            take();
        }
        for (int left = in.readInt(); left > 0; left--) {
            byte[] request = new byte[in.readInt()];
            in.readFully(request);
            execute(ByteBuffer.wrap(request));
        }
    }

    @Override
    public @Nullable Order order(UUID id) {
        return orders.get(id);
    }

    @Override
    public void put(Order order) {
        orders.put(order.id(), order);
    }

    @Override
    public void put(Document document) {
        documents.put(document.id(), document);
    }

    @Override
    public void enqueue(Order order) {
        put(order);
        queue.add(order.id());
        byCustomer.put(order.keyByCustomer(), order.id());
        // The peers have no cluster time.
        Timer timer = new Timer(order.placed().plusNanos(PATIENCE_NANOS), order.id());
        timers.put(order.id(), timer);
        byDeadline.add(timer);
    }

    @Override
    public @Nullable Order take() {
        Order order = orders.remove(queue.poll());
        if (order != null) {
            byCustomer.remove(order.keyByCustomer());
            byDeadline.remove(timers.remove(order.id()));
        }
        return order;
    }
}
