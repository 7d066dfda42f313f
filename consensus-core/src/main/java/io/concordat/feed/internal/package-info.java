/** The wire format in which a client asks the members of a group for its changes. */
@NullMarked
package io.concordat.feed.internal;

import org.jspecify.annotations.NullMarked;
