/** Finds the services on the class path, and provides the built-in ones. */
@NullMarked
package io.concordat.services.internal.catalog;

import org.jspecify.annotations.NullMarked;
