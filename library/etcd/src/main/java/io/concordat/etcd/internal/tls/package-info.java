/** The certificates and the key of the port, as files that may be renewed while the node runs. */
@NullMarked
package io.concordat.etcd.internal.tls;

import org.jspecify.annotations.NullMarked;
