/** The files and keys in a node's directory. */
@NullMarked
package io.concordat.node.internal.directory;

import org.jspecify.annotations.NullMarked;
