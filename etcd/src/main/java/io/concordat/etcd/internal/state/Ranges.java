package io.concordat.etcd.internal.state;

import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers range requests. */
final class Ranges {
    private Ranges() {}

    static void checkRevision(long asked, long compacted, long current) {
        if (asked > current) {
            throw EtcdError.FUTURE_REVISION.exception();
        } else if (asked > 0 && asked < compacted) {
            throw EtcdError.COMPACTED.exception();
        }
    }

    /** {@code present}: where a request without a revision reads. The response has no header. */
    static RangeResponse.Builder answer(RangeRequest request, History history, Place present) {
        Place place = request.getRevision() > 0 ? Place.after(request.getRevision()) : present;
        long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        Comparator<StoredEvent> order = order(request);
        List<StoredEvent> found = new ArrayList<>();
        RangeResponse.Builder response = RangeResponse.newBuilder();
        history.scanPlaces(KeyRange.of(request.getKey(), request.getRangeEnd()), place, put -> {
            response.setCount(response.getCount() + 1);
            // In the order of the keys, one beyond the limit shows that there are more.
            if (!request.getCountOnly() && (order != null || found.size() <= limit)) {
                StoredEvent event = history.existing(put);
                if (passes(request, event)) {
                    found.add(event);
                }
            }
            return true;
        });
        if (order != null) {
            found.sort(order);
        }
        for (StoredEvent event : found.subList(0, (int) Math.min(limit, found.size()))) {
            response.addKvs(request.getKeysOnly() ? event.withoutValue().build() : event.keyValue());
        }
        return response.setMore(found.size() > limit);
    }

    private static boolean passes(RangeRequest request, StoredEvent event) {
        return within(event.revision(), request.getMinModRevision(), request.getMaxModRevision())
                && within(event.createRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean within(long revision, long least, long most) {
        return revision >= least && (most == 0 || revision <= most);
    }

    /** Null for the order of the index. */
    private static @Nullable Comparator<StoredEvent> order(RangeRequest request) {
        Comparator<StoredEvent> ascending =
                switch (request.getSortTarget()) {
                    case KEY, UNRECOGNIZED -> Comparator.comparing(StoredEvent::key);
                    case VERSION -> Comparator.comparingLong(StoredEvent::version);
                    case CREATE -> Comparator.comparingLong(StoredEvent::createRevision);
                    case MOD -> Comparator.comparingLong(StoredEvent::revision);
                    case VALUE -> Comparator.comparing(StoredEvent::value);
                };
        if (request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
            return ascending.reversed();
        }
        return request.getSortTarget() == RangeRequest.SortTarget.KEY ? null : ascending;
    }
}
