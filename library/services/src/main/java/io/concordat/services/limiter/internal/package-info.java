/** The local limiter's parts, and the request that it shares with the replicated state. Not part of the API. */
@NullMarked
package io.concordat.services.limiter.internal;

import org.jspecify.annotations.NullMarked;
