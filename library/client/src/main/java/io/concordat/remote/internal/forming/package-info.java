/** How a process that has a list of peers and their secret finds the cluster. */
@NullMarked
package io.concordat.remote.internal.forming;

import org.jspecify.annotations.NullMarked;
