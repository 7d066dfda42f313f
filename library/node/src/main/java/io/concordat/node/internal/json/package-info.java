/** Writes JSON for pages and commands. */
@NullMarked
package io.concordat.node.internal.json;

import org.jspecify.annotations.NullMarked;
