package io.concordat.net.internal.certificate;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The authorities and the certificate of a member or a client, and what it requires of others. Thread-safe. */
public final class TlsCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(TlsCertificates.class);

    private final CredentialFiles files;
    private final Required required;
    private final String owner;
    private final RenewedFiles<InUse> renewed;
    private @Nullable String warned;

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
        for (boolean dials : List.of(false, true)) {
            String error = member
                    ? authorities.validate(own.chain(), dials)
                    : Authorities.validateDates(own.chain().stream().limit(1).toList());
            if (error != null) {
                throw new IOException(
                        files.certificate() + ": " + error.replace("tls.ca", String.valueOf(files.authorities())));
            }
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
        return Expiry.of(current().own()).map(Expiry::end);
    }

    /** Takes up a renewal, and warns of an expiry. Reads the files. */
    public synchronized void refresh() {
        String warning = Expiry.of(renewed.refresh().own())
                .map(expiry -> expiry.warning(Instant.now()))
                .orElse(null);
        if (warning != null && !Objects.equals(warning, warned)) {
            LOG.warn(
                    "The TLS files of {} need a renewal: {}. New connections fail with an expired certificate. Replace"
                            + " {}, or the authority in {}; no restart is needed.",
                    owner,
                    warning,
                    files.certificate(),
                    files.authorities());
        }
        warned = warning;
    }

    /** Equal for equal settings. */
    @Override
    public String toString() {
        return files + " " + required;
    }
}
