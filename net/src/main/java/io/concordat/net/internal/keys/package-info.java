/** The files of keys and secrets. */
@NullMarked
package io.concordat.net.internal.keys;

import org.jspecify.annotations.NullMarked;
