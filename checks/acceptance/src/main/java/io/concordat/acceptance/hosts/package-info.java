/** Embeds members on another platform, for the scripts in {@code hosts}. */
@NullMarked
package io.concordat.acceptance.hosts;

import org.jspecify.annotations.NullMarked;
