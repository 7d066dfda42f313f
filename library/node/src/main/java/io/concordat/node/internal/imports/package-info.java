/** Makes a new cluster from another system's dump. */
@NullMarked
package io.concordat.node.internal.imports;

import org.jspecify.annotations.NullMarked;
