package io.concordat.etcd.internal.calls;

import com.google.protobuf.UnsafeByteOperations;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.StoredEvent;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Maintenance.SnapshotResponse;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code Snapshot}. The file is text: one line for each lease and each present key, with the path and the
 * body of the gateway's call that creates it. Empty lines fill it up to a multiple of 512 bytes, and its SHA-256
 * follows, because that is what {@code etcdctl snapshot save} accepts.
 */
final class SnapshotStream implements Receiver<Empty> {
    private static final int BLOB_BYTES = 32 << 10;
    private static final int ALIGNMENT = 512;

    private final Responder out;
    private final Caller caller;
    private final StoreLink store;
    private final Executor scans;
    private final MessageDigest digest;
    private @Nullable StoreView view;
    private long remaining;
    private Iterator<LeaseGrantRequest> leases = Collections.emptyIterator();
    private KeyRange unsent = KeyRange.ALL;
    private volatile boolean over;

    SnapshotStream(Responder out, Caller caller, Executor scans) {
        this.out = out;
        this.caller = caller;
        this.store = caller.store;
        this.scans = scans;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    @Override
    public void received(Empty request) {
        Stages.whenDone(
                caller.linearizable(Permit::requireRoot).thenAcceptAsync(this::begin, scans), (nothing, error) -> {
                    if (error != null) {
                        out.end(error);
                    }
                });
    }

    private synchronized void begin(StoreView whole) {
        List<LeaseGrantRequest> all = whole.leases();
        all.forEach(lease -> remaining += line(lease).length);
        whole.history().scan(KeyRange.ALL, Place.after(whole.revision()), event -> {
            remaining += line(event).length;
            return true;
        });
        remaining += ALIGNMENT - remaining % ALIGNMENT;
        leases = all.iterator();
        view = whole;
        sendWhileReady();
    }

    private static byte[] line(LeaseGrantRequest lease) {
        String text = "lease/grant {\"ID\":\"" + lease.getID() + "\",\"TTL\":\"" + lease.getTTL() + "\"}\n";
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] line(StoredEvent event) {
        KeyValue kv = event.keyValue();
        Base64.Encoder base64 = Base64.getEncoder();
        String text = "kv/put {\"key\":\"" + base64.encodeToString(kv.getKey().toByteArray()) + "\",\"value\":\""
                + base64.encodeToString(kv.getValue().toByteArray()) + "\",\"lease\":\"" + kv.getLease() + "\"}\n";
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private synchronized void sendWhileReady() {
        StoreView whole = view;
        while (whole != null && !over && out.ready()) {
            byte[] blob = nextLines(whole);
            if (blob.length == 0) {
                blob = "\n".repeat((int) remaining).getBytes(StandardCharsets.US_ASCII);
            }
            remaining -= blob.length;
            digest.update(blob);
            send(whole, blob);
            if (remaining == 0) {
                over = true;
                send(whole, digest.digest());
                out.end(null);
            }
        }
    }

    private byte[] nextLines(StoreView whole) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        while (lines.size() < BLOB_BYTES && leases.hasNext()) {
            lines.writeBytes(line(leases.next()));
        }
        if (!leases.hasNext()) {
            whole.history().scan(unsent, Place.after(whole.revision()), event -> {
                lines.writeBytes(line(event));
                unsent = new KeyRange(Bytes.concat(event.key(), Bytes.wrap(new byte[1])), null);
                return lines.size() < BLOB_BYTES;
            });
        }
        return lines.toByteArray();
    }

    private void send(StoreView whole, byte[] blob) {
        out.send(SnapshotResponse.newBuilder()
                .setHeader(store.header(whole.revision()))
                .setRemainingBytes(remaining)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .build());
    }

    @Override
    public void writable() {
        scans.execute(this::sendWhileReady);
    }

    @Override
    public void closed() {
        over = true;
    }
}
