/** One port for gRPC, the JSON gateway and plain HTTP. */
@NullMarked
package io.concordat.etcd.internal.port;

import org.jspecify.annotations.NullMarked;
