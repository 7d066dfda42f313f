/** Reads the files that only earlier releases have written. */
@NullMarked
package io.concordat.node.internal.legacy.formats;

import org.jspecify.annotations.NullMarked;
