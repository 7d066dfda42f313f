/** The commands that test a cluster under real faults, and check histories. */
@NullMarked
package io.concordat.cli.check;

import org.jspecify.annotations.NullMarked;
