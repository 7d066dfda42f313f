/** With which state, log and facts a replica begins its epoch. */
@NullMarked
package io.concordat.engine.internal.epoch.start;

import org.jspecify.annotations.NullMarked;
