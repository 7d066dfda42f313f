/** All groups of a node: opening them at the start, taking the frames of clients, and answering an administrator. */
@NullMarked
package io.concordat.engine.internal.host;

import org.jspecify.annotations.NullMarked;
