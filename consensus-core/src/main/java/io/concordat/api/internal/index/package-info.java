/** The entries of indexes: how writes keep them up to date, and how the engine builds, verifies and drops them. */
@NullMarked
package io.concordat.api.internal.index;

import org.jspecify.annotations.NullMarked;
