/** Directories that earlier releases have made. They are recognized and converted when a member starts. */
@NullMarked
package io.concordat.node.internal.legacy;

import org.jspecify.annotations.NullMarked;
