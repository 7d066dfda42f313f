/** Tests that the data of every release opens with this build. */
@NullMarked
package io.concordat.stored;

import org.jspecify.annotations.NullMarked;
