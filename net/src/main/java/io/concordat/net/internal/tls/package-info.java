/** TLS with the certificates of an authority, and the proof of the enrolled key on such a connection. */
@NullMarked
package io.concordat.net.internal.tls;

import org.jspecify.annotations.NullMarked;
