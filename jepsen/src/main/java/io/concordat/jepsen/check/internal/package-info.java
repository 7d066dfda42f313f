/** Finds the anomalies of a history, and draws them. */
@NullMarked
package io.concordat.jepsen.check.internal;

import org.jspecify.annotations.NullMarked;
