/** The models of transactions, banks and drained queues. Users get them by name, from {@code Models}. */
@NullMarked
package io.concordat.jepsen.model.internal;

import org.jspecify.annotations.NullMarked;
