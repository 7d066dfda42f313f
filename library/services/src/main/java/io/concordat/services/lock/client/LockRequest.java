package io.concordat.services.lock.client;

import io.concordat.services.lock.LockMessages.LockNeed;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.lock.LockRequest}
 */
@Deprecated
public record LockRequest(String name, LockNeed need, @Nullable Duration patience, @Nullable String owner) {
    public static LockRequest exclusive(String name) {
        return from(io.concordat.services.lock.LockRequest.exclusive(name));
    }

    public static LockRequest shared(String name) {
        return from(io.concordat.services.lock.LockRequest.shared(name));
    }

    public static LockRequest permits(String name, int permits, int of) {
        return from(io.concordat.services.lock.LockRequest.permits(name, permits, of));
    }

    public LockRequest within(Duration limit) {
        return from(current().within(limit));
    }

    public LockRequest as(String label) {
        return from(current().as(label));
    }

    io.concordat.services.lock.LockRequest current() {
        return new io.concordat.services.lock.LockRequest(name, need, patience, owner);
    }

    private static LockRequest from(io.concordat.services.lock.LockRequest request) {
        return new LockRequest(request.name(), request.need(), request.timeout(), request.owner());
    }
}
