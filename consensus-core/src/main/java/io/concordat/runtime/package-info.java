/**
 * Clocks, random numbers and threads. Start with {@link io.concordat.runtime.HostRuntime}: all other code gets them
 * from there, so the simulator can replace them.
 */
@NullMarked
package io.concordat.runtime;

import org.jspecify.annotations.NullMarked;
