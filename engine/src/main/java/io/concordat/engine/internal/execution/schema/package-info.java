/** What a machine's state consists of, and whether another version can read it. Nothing here is stored. */
@NullMarked
package io.concordat.engine.internal.execution.schema;

import org.jspecify.annotations.NullMarked;
