/**
 * A distributed rate limiter. Start with {@link io.concordat.services.limiter.LimiterClient}. The rules of a single
 * bucket are in {@code state.Bucket}.
 */
@NullMarked
package io.concordat.services.limiter;

import org.jspecify.annotations.NullMarked;
