/** Requests that need no session because they may be repeated, such as queries. */
@NullMarked
package io.concordat.client.internal.reads;

import org.jspecify.annotations.NullMarked;
