/** Converts the entries that earlier engine revisions have left in a state. The code that reads the state calls it. */
@NullMarked
package io.concordat.engine.internal.state.legacy;

import org.jspecify.annotations.NullMarked;
