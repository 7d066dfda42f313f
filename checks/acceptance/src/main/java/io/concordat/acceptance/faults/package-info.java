/** The programs of the scripts in checks/acceptance/faults. */
@NullMarked
package io.concordat.acceptance.faults;

import org.jspecify.annotations.NullMarked;
