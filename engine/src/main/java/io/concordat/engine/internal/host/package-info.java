/** All groups of a node: opening them at the start, and answering an administrator. */
@NullMarked
package io.concordat.engine.internal.host;

import org.jspecify.annotations.NullMarked;
