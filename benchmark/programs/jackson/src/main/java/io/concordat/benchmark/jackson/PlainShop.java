package io.concordat.benchmark.jackson;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.concordat.benchmark.load.PlainMachine;
import io.concordat.benchmark.load.Shop;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The shop as a peer's users would write it: objects in hash maps, and plain Jackson for requests and snapshots. */
public final class PlainShop implements Shop, PlainMachine {
    /** A peer takes a snapshot after this many bytes of requests. It is Concordat's default. */
    public static final int SNAPSHOT_EVERY_BYTES = 64 << 20;

    private static final ObjectMapper CBOR = new CBORMapper().registerModule(new JavaTimeModule());
    private static final List<Class<? extends Request>> KINDS = List.of(Place.class, Advance.class, Save.class);

    private final Map<UUID, Order> orders = new HashMap<>();
    private final Map<UUID, Document> documents = new HashMap<>();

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
        orders.values().forEach(order -> requests.add(new Place(order)));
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
}
