package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.StoreView;
import org.jspecify.annotations.Nullable;

/** Which keys the client of a stream may watch. Asked for each new watcher, and for all when users or roles change. */
public interface WatchRights {
    /** Throws {@link EtcdException} unless the client may read all of {@code range} in {@code view}. */
    void require(StoreView view, KeyRange range);

    /** Null if the client may watch. */
    default @Nullable EtcdException refusal(StoreView view, KeyRange range) {
        try {
            require(view, range);
            return null;
        } catch (EtcdException e) {
            return e;
        }
    }
}
