/** The commands that describe the command line itself. */
@NullMarked
package io.concordat.cli.reference;

import org.jspecify.annotations.NullMarked;
