/** The connections to the nodes, their messages, and what all parts of a client share. */
@NullMarked
package io.concordat.client.internal.link;

import org.jspecify.annotations.NullMarked;
