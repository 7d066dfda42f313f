/** The client process of etcd. */
@NullMarked
package io.concordat.benchmark.etcd;

import org.jspecify.annotations.NullMarked;
