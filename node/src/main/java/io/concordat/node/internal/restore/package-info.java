/** Parts of restoring a cluster that the command line uses too. */
@NullMarked
package io.concordat.node.internal.restore;

import org.jspecify.annotations.NullMarked;
