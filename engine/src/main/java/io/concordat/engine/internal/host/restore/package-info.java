/** Carries the state of a group into a new cluster, for restore and recover. Nothing here runs in a replica. */
@NullMarked
package io.concordat.engine.internal.host.restore;

import org.jspecify.annotations.NullMarked;
