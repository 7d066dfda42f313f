/**
 * Ed25519 signatures. {@link io.concordat.crypto.Signer} and {@link io.concordat.crypto.Verifier} have the
 * implementations.
 */
@NullMarked
package io.concordat.crypto;

import org.jspecify.annotations.NullMarked;
