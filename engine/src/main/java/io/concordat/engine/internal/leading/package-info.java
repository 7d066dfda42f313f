/** When a program may work as the leader of a group. */
@NullMarked
package io.concordat.engine.internal.leading;

import org.jspecify.annotations.NullMarked;
