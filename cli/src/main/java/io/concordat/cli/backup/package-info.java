/** The commands that save a cluster, and make a new one from a backup or a surviving node. */
@NullMarked
package io.concordat.cli.backup;

import org.jspecify.annotations.NullMarked;
