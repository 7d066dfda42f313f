/** Who may connect: the identity of this side, the enrolled keys, and the first frame that states them. */
@NullMarked
package io.concordat.net.internal.trust;

import org.jspecify.annotations.NullMarked;
