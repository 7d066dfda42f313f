/** Rules for bundles that the engine and the protocols share. */
@NullMarked
package io.concordat.batch.internal;

import org.jspecify.annotations.NullMarked;
