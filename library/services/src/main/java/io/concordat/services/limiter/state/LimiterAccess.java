package io.concordat.services.limiter.state;

import io.concordat.api.Access;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.ListLimits;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Peek;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Store;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Take;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.Lease;
import java.util.Objects;

/** The names that a request to the limiter reads and writes, whether it comes as a command or as a query. */
final class LimiterAccess implements LimiterRequest.Visitor<Access> {
    private LimiterAccess() {}

    static Access of(Bytes request, int nameBytes) {
        try {
            if (Hits.is(request)) {
                return Access.write(Hits.shortened(Hits.decode(request).descriptor(), nameBytes));
            }
            return LimiterRequest.decode(Lease.is(request) ? Lease.asRenew(request) : request, nameBytes)
                    .accept(new LimiterAccess());
        } catch (MalformedException e) {
            return Access.WRITE_ALL;
        }
    }

    @Override
    public Access on(Peek peek) {
        return Access.read(peek.name());
    }

    @Override
    public Access on(ListLimits list) {
        return Access.read(list.prefix());
    }

    @Override
    public Access on(Take take) {
        return Access.write(take.name());
    }

    @Override
    public Access on(Renew renew) {
        return Access.write(renew.shares().stream().map(Renew.Share::name).toList());
    }

    @Override
    public Access on(Store store) {
        return Access.write(nameOf(store));
    }

    /** The name, or the beginning of all names that the pattern matches. */
    static Bytes nameOf(Store store) {
        return Objects.requireNonNullElse(LimitTable.prefixOf(store.pattern()), store.pattern());
    }
}
