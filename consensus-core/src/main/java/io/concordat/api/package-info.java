/**
 * What an application implements and calls. Extend {@code RecordMachine} of {@code concordat-records}, pass it to
 * {@link io.concordat.NodeBuilder#host}, and call it through {@link io.concordat.api.TypedGroup}. To work with bytes,
 * implement {@link io.concordat.api.StateMachine} and use {@link io.concordat.api.Group}, whose results are {@link
 * io.concordat.api.Outcome}s.
 */
@NullMarked
package io.concordat.api;

import org.jspecify.annotations.NullMarked;
