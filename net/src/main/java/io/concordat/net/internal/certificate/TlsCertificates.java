package io.concordat.net.internal.certificate;

import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import org.slf4j.Logger;

/** The authorities and the certificate of a member or a client, and what it requires of others. Thread-safe. */
public final class TlsCertificates {
    private static final Logger LOG = Logs.of(TlsCertificates.class);

    private final CredentialFiles files;
    private final Required required;
    private final String owner;
    final RenewedFiles<InUse> renewed;

    /** Who must show a certificate. One that is shown is always checked. */
    public enum Required {
        NONE,
        MEMBERS,
        ALL
    }

    /** What one handshake works with. */
    public record InUse(TlsCredentials own, Authorities authorities) {}

    /** {@code files} name authorities, and for a {@code member} a certificate. Throws if they cannot be used. */
    public TlsCertificates(CredentialFiles files, Required required, boolean member) throws IOException {
        this.files = files;
        this.required = required;
        this.owner = member ? "this node" : "this client";
        this.renewed = new RenewedFiles<>(owner, files, credentials -> checked(files, credentials, member));
    }

    /** A member refuses what its peers would refuse. A client's authority may be one that only the members trust. */
    private static InUse checked(CredentialFiles files, TlsCredentials own, boolean member) throws IOException {
        Authorities authorities = new Authorities(own.authorities());
        if (own.key() != null && own.key().getAlgorithm().equals("DSA")) {
            throw new IOException(files.certificate() + " has a DSA key, which TLS 1.3 does not allow");
        }
        String error = member
                ? authorities.validate(own.chain(), false)
                : Authorities.validateDates(own.chain().stream().limit(1).toList());
        if (error != null) {
            throw new IOException(
                    files.certificate() + ": " + error.replace("tls.ca", String.valueOf(files.authorities())));
        }
        return new InUse(own, authorities);
    }

    public InUse current() {
        return renewed.current();
    }

    public Required required() {
        return required;
    }

    /** When the certificate in use, or one that it depends on, expires; empty without a certificate. */
    public Optional<Instant> expiry() {
        return renewed.path().end();
    }

    /** Takes up a renewal, and warns of an expiry. Reads the files. */
    public synchronized void refresh() {
        InUse before = current();
        InUse now = renewed.refresh();
        if (!now.equals(before) && Collections.disjoint(before.authorities().keys, now.authorities().keys)) {
            LOG.warn(
                    "All authorities of {} were replaced at once. New connections fail with members whose certificate"
                            + " comes from an earlier one. Keep both in {} until every certificate is renewed.",
                    owner,
                    files.authorities());
        }
    }

    /** Equal for equal settings. */
    @Override
    public String toString() {
        return files + " " + required;
    }
}
