/** What the port does while its cluster has an old engine revision. */
@NullMarked
package io.concordat.etcd.internal.legacy;

import org.jspecify.annotations.NullMarked;
