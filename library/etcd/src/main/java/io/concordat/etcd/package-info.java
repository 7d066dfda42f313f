/** An endpoint for clients of etcd v3, and the versioned store behind it. */
@NullMarked
package io.concordat.etcd;

import org.jspecify.annotations.NullMarked;
