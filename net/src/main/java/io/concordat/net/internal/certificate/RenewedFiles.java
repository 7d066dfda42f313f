package io.concordat.net.internal.certificate;

import io.concordat.error.internal.Causes;
import io.concordat.net.internal.certificate.CredentialFiles.Contents;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What is made of the newest usable state of some files. A renewal replaces one file after the other; until they fit
 * together, the last good value stays. It compares contents, so it also notices a swapped link. Thread-safe.
 */
public final class RenewedFiles<T> {
    private static final Logger LOG = Logs.of(RenewedFiles.class);

    private final String owner;
    private final CredentialFiles files;
    private final Use<T> use;
    /** Null while the files cannot be read, so that the log tells when they are back. */
    private @Nullable Contents seen;
    /** Offered again at each look, because a certificate may become valid while its file stays the same. */
    private @Nullable TlsCredentials waiting;

    private String reported = "";
    private volatile T current;
    private volatile TrustPath path;
    private Optional<String> warned = Optional.empty();

    /** Throws for credentials that must not come into use. */
    @FunctionalInterface
    public interface Use<T> {
        T of(TlsCredentials credentials) throws IOException;
    }

    /** {@code owner} is for the log. Throws if the files cannot be used. */
    public RenewedFiles(String owner, CredentialFiles files, Use<T> use) throws IOException {
        this.owner = owner;
        this.files = files;
        this.use = use;
        this.seen = files.read();
        TlsCredentials first = seen.parse();
        this.current = use.of(first);
        this.path = TrustPath.of(first);
    }

    /** Never blocks. */
    public T current() {
        return current;
    }

    TrustPath path() {
        return path;
    }

    /** Reads the files, and warns of an expiry. */
    public synchronized T refresh() {
        try {
            Contents before = seen;
            seen = null;
            Contents now = files.read();
            seen = now;
            if (!now.equals(before)) {
                waiting = null;
                waiting = now.parse();
            }
            TlsCredentials next = waiting;
            if (next != null) {
                current = use.of(next);
                path = TrustPath.of(next);
                waiting = null;
                reported = "";
                LOG.info("The TLS files of {} have changed. New connections use them, with {}.", owner, next);
            }
        } catch (IOException e) {
            String why = Causes.plain(e);
            if (!why.equals(reported)) {
                reported = why;
                LOG.warn(
                        "The changed TLS files of {} cannot be used: {}. The earlier ones stay in use."
                                + " Complete the renewal before their certificate expires.",
                        owner,
                        why);
            }
        }
        warnOfExpiry();
        return current;
    }

    private void warnOfExpiry() {
        Optional<String> warning = path.warning(Instant.now());
        if (warning.isPresent() && !warning.equals(warned)) {
            LOG.warn(
                    "The TLS files of {} need a renewal: {}. New connections fail with an expired certificate. Replace"
                            + " {}, or the authority above it; no restart is needed.",
                    owner,
                    warning.get(),
                    files.certificate());
        }
        warned = warning;
    }
}
