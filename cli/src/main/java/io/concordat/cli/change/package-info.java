/** The commands that change a running cluster: members, clients, settings and versions. */
@NullMarked
package io.concordat.cli.change;

import org.jspecify.annotations.NullMarked;
