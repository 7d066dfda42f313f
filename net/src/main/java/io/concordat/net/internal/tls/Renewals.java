package io.concordat.net.internal.tls;

import io.concordat.net.internal.certificate.CertificateWatch;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.socket.IoLoops;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Looks for renewed files on a thread of its own, because a file system may hang. */
public final class Renewals {
    private static final long PAUSE_MILLIS = 2_000;

    private Renewals() {}

    /** Until {@code loops} are closed. */
    public static void follow(@Nullable TlsCertificates certificates, IoLoops loops) {
        if (certificates != null) {
            follow(new CertificateWatch(certificates), loops);
        }
    }

    /** For a node, whose services may add certificates later. */
    public static void follow(CertificateWatch certificates, IoLoops loops) {
        Executor worker = loops.worker("tls-files");
        AtomicBoolean looking = new AtomicBoolean();
        loops.every(PAUSE_MILLIS, () -> {
            if (!certificates.isEmpty() && looking.compareAndSet(false, true)) {
                worker.execute(() -> {
                    try {
                        certificates.refresh();
                    } finally {
                        looking.set(false);
                    }
                });
            }
        });
    }
}
