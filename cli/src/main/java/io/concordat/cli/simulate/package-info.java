/** The commands that run the simulator. */
@NullMarked
package io.concordat.cli.simulate;

import org.jspecify.annotations.NullMarked;
