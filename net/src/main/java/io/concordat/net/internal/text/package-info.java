/** Turns the files that people save into text. */
@NullMarked
package io.concordat.net.internal.text;

import org.jspecify.annotations.NullMarked;
