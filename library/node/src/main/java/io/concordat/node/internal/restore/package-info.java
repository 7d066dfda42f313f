/** How a new cluster continues the state of a backup or of a surviving member. */
@NullMarked
package io.concordat.node.internal.restore;

import org.jspecify.annotations.NullMarked;
