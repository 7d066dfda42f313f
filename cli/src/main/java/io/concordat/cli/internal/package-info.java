/** What the program takes from its host and gives back: arguments, options of the JVM, text for terminals. */
@NullMarked
package io.concordat.cli.internal;

import org.jspecify.annotations.NullMarked;
