/** Fetches the applied changes of a group from its members, and delivers those that enough members confirm. */
@NullMarked
package io.concordat.client.internal.feed;

import org.jspecify.annotations.NullMarked;
