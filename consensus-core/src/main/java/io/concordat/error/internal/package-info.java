/** How all modules word their errors. */
@NullMarked
package io.concordat.error.internal;

import org.jspecify.annotations.NullMarked;
