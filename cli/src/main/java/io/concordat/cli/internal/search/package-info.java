/** Matches what an operator types against stored values, in all their usual spellings. */
@NullMarked
package io.concordat.cli.internal.search;

import org.jspecify.annotations.NullMarked;
