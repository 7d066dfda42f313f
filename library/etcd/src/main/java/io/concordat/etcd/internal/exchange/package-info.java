/** The two ends of a call, whichever protocol carries it. */
@NullMarked
package io.concordat.etcd.internal.exchange;

import org.jspecify.annotations.NullMarked;
