/** Plants known bugs into copies of the sources, to show that tests catch them. CONTRIBUTING.md has the format. */
@NullMarked
package io.concordat.acceptance.bugs;

import org.jspecify.annotations.NullMarked;
