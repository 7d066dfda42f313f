/** Where the leader of a group should be, and when a program may work there. */
@NullMarked
package io.concordat.engine.internal.order.leading;

import org.jspecify.annotations.NullMarked;
