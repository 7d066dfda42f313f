/** The commands that create, start, inspect and administer a cluster. */
@NullMarked
package io.concordat.cli.cluster;

import org.jspecify.annotations.NullMarked;
