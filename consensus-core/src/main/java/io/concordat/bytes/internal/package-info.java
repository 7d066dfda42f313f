/** Parses the messages that come from outside. */
@NullMarked
package io.concordat.bytes.internal;

import org.jspecify.annotations.NullMarked;
