/** Keyed state in a durable store, whatever its database: buffering, rollback, scans and the summary. */
@NullMarked
package io.concordat.engine.internal.state.store;

import org.jspecify.annotations.NullMarked;
