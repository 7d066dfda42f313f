/** Staged incidents, whose causes the metrics must name. */
@NullMarked
package io.concordat.acceptance.incidents;

import org.jspecify.annotations.NullMarked;
