/** Clients for the scripts in {@code etcd}. */
@NullMarked
package io.concordat.acceptance.etcd;

import org.jspecify.annotations.NullMarked;
