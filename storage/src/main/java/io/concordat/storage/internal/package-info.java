/** What the two stores of the log have in common. */
@NullMarked
package io.concordat.storage.internal;

import org.jspecify.annotations.NullMarked;
