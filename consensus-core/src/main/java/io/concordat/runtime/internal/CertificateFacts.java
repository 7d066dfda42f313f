package io.concordat.runtime.internal;

import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.util.Optional;

/** The facts of a process that may have certificates of an authority. The engine only passes them on in its status. */
public interface CertificateFacts {
    /** Never blocks. */
    Optional<CertificateStatus> certificates();
}
