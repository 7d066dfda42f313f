/** How a node or client treats those of releases that do not follow epochs. It is decided in the handshake. */
@NullMarked
package io.concordat.net.internal.legacy;

import org.jspecify.annotations.NullMarked;
