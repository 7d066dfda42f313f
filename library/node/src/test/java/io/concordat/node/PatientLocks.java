package io.concordat.node;

import io.concordat.services.lock.LockOptions;
import java.time.Duration;

/** For tests on the real clock: neither a lease nor a call runs out because the machine is slow. */
final class PatientLocks {
    static final LockOptions OPTIONS = LockOptions.ofTtl(Duration.ofHours(1)).withTimeout(Duration.ofMinutes(1));

    private PatientLocks() {}
}
