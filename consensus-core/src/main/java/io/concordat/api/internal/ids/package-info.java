/** The stored request ids, which expire, and the digests that tell a repeat from another request. */
@NullMarked
package io.concordat.api.internal.ids;

import org.jspecify.annotations.NullMarked;
