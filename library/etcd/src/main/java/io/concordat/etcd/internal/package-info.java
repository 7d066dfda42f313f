/** Assembles the endpoint from its settings. */
@NullMarked
package io.concordat.etcd.internal;

import org.jspecify.annotations.NullMarked;
