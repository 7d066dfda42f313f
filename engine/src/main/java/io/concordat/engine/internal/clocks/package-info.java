/** What a node learns about wall clocks from the dates of batches. No result depends on it. */
@NullMarked
package io.concordat.engine.internal.clocks;

import org.jspecify.annotations.NullMarked;
