/** Members and clients for the scripts in {@code speed}. */
@NullMarked
package io.concordat.acceptance.speed;

import org.jspecify.annotations.NullMarked;
