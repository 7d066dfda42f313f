/** Deprecated names of the first release. Their successors are in {@code io.concordat.files}. */
@NullMarked
package io.concordat.node.config;

import org.jspecify.annotations.NullMarked;
