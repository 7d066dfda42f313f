/** Ed25519 in native code, where the program has a library for it. */
@NullMarked
package io.concordat.crypto.internal;

import org.jspecify.annotations.NullMarked;
