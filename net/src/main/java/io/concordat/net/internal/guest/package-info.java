/** Connections of guests, which have no enrolled key and prove the cluster's secret. */
@NullMarked
package io.concordat.net.internal.guest;

import org.jspecify.annotations.NullMarked;
