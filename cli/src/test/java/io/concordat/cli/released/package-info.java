/** Tests that the programs and the data of earlier releases work with this build. */
@NullMarked
package io.concordat.cli.released;

import org.jspecify.annotations.NullMarked;
