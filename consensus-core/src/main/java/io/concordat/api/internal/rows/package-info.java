/** The rows of a map, and selections and cursors over the rows of a map or an index. */
@NullMarked
package io.concordat.api.internal.rows;

import org.jspecify.annotations.NullMarked;
