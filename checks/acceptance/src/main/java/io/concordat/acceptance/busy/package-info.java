/** Runs members on one core under load, for the scripts in {@code busy}. */
@NullMarked
package io.concordat.acceptance.busy;

import org.jspecify.annotations.NullMarked;
