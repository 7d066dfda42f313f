/** Decides where requests go and which answers count, by the protocol of the present epoch. */
@NullMarked
package io.concordat.client.internal.routing;

import org.jspecify.annotations.NullMarked;
