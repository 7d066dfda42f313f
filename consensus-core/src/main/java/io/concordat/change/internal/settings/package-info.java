/** The agreed settings that several modules read, each with its default and its rules. */
@NullMarked
package io.concordat.change.internal.settings;

import org.jspecify.annotations.NullMarked;
