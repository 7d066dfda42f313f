/** Watchers. They are positions in the store's history, so no events are queued for them. */
@NullMarked
package io.concordat.etcd.internal.watch;

import org.jspecify.annotations.NullMarked;
