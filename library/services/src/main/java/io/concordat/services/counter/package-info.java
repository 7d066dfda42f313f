/**
 * Counters by name. Begin with {@code CounterClient}; the state machine is {@code state.Counters}.
 *
 * <p>A new operation needs a record in {@code CounterMessages} with its bytes, a case in {@code state.Counters.execute}
 * and a method in {@code CounterClient}.
 */
@NullMarked
package io.concordat.services.counter;

import org.jspecify.annotations.NullMarked;
