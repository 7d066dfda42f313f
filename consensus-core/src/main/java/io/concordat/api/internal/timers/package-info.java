/** The stored queues of timers, and how the engine runs those that are due. */
@NullMarked
package io.concordat.api.internal.timers;

import org.jspecify.annotations.NullMarked;
