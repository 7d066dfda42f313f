/** The way of a request from its admission to its place in the log, with the peers that agree on it. */
@NullMarked
package io.concordat.engine.internal.order;

import org.jspecify.annotations.NullMarked;
