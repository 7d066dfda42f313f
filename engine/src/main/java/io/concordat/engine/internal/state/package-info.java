/**
 * Keyed state: an ordered map of bytes under a Merkle root, with frozen views in O(1). It is one B+tree. Epochs before
 * engine revision 3 keep it in 1,024 buckets, because their signed checkpoints name the root of those.
 */
@NullMarked
package io.concordat.engine.internal.state;

import org.jspecify.annotations.NullMarked;
