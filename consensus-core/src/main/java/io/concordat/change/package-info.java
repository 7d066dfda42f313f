/**
 * The configuration of a running cluster. It is fixed for one epoch; every change ends the epoch and begins the next.
 */
@NullMarked
package io.concordat.change;

import org.jspecify.annotations.NullMarked;
