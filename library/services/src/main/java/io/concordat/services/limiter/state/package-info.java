/** The replicated state of the limiter: buckets, stored limits and reservations, as a function of the log alone. */
@NullMarked
package io.concordat.services.limiter.state;

import org.jspecify.annotations.NullMarked;
