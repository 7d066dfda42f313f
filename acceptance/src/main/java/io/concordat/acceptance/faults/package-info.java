/** The programs of the scripts in acceptance/faults. */
@NullMarked
package io.concordat.acceptance.faults;

import org.jspecify.annotations.NullMarked;
