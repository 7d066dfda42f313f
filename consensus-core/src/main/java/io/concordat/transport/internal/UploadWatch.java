package io.concordat.transport.internal;

import io.concordat.transport.Frame;
import org.jspecify.annotations.Nullable;

/**
 * Whether a client's large bundle is still on its way to a node. The kernel and proxies take megabytes at once, so a
 * writable socket does not show that it has arrived. But the node answers the client's roll call as soon as it has read
 * what lies before it. Thread-safe.
 */
public final class UploadWatch {
    private static final int LARGE_BUNDLE_BYTES = 16 << 10;
    private static final long SLOW_NANOS = 1_000_000_000;

    /** When the first large bundle since the node's last answer was sent. */
    private volatile @Nullable Long beganAt;

    public void sent(Frame frame, long now) {
        if (frame.kind() == Frame.Kind.BUNDLE && frame.length() >= LARGE_BUNDLE_BYTES && beganAt == null) {
            beganAt = now;
        }
    }

    public void answered() {
        beganAt = null;
    }

    public boolean isUploading(long now) {
        Long began = beganAt;
        return began != null && now - began > SLOW_NANOS;
    }
}
