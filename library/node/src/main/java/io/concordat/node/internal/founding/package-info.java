/** Founds a cluster from the signed public lines of parties that share no secret. */
@NullMarked
package io.concordat.node.internal.founding;

import org.jspecify.annotations.NullMarked;
