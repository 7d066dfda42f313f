/** Translates the messages of Envoy's rate limit service into commands of the limiter, and its replies back. */
@NullMarked
package io.concordat.etcd.internal.envoy;

import org.jspecify.annotations.NullMarked;
