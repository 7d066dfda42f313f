/** How a node finds out who a client is: passwords and tokens. What users may do is part of the store's state. */
@NullMarked
package io.concordat.etcd.internal.auth;

import org.jspecify.annotations.NullMarked;
