/** What the parts of a node, a group and a replica share. It is the lowest package of a running group. */
@NullMarked
package io.concordat.engine.internal.context;

import org.jspecify.annotations.NullMarked;
