/** What a replica begins its epoch with, and what outlasts the epoch. */
@NullMarked
package io.concordat.engine.internal.epoch;

import org.jspecify.annotations.NullMarked;
