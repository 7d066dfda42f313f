/** How an empty directory becomes that of a member: founding a cluster with a secret, or joining one. */
@NullMarked
package io.concordat.node.internal.forming;

import org.jspecify.annotations.NullMarked;
