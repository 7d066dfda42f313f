/** Dependencies between transactions, and the anomalies that they show. */
@NullMarked
package io.concordat.jepsen.check.internal;

import org.jspecify.annotations.NullMarked;
