/**
 * Starts Concordat inside a Java program. It needs {@link io.concordat.Concordat}, a {@link
 * io.concordat.api.StateMachine} of its own, and five lines:
 *
 * <pre>{@code
 * NodeBuilder a = Concordat.node(Path.of("data")).raft("a=127.0.0.1:7400").host("main", new MyMachine());
 * try (Node node = a.start()) {
 *   Outcome out = node.group("main").submit(bytes).get(5, SECONDS);
 * }
 * }</pre>
 *
 * <p>To follow a command through the code: {@code client} numbers it and finds the leader, {@code net} carries it,
 * {@code engine} admits it to a batch and runs the protocol, {@code raft} or {@code pbft} decides its position in the
 * log, {@code storage} makes it durable, and {@code engine} executes it exactly once.
 */
@NullMarked
package io.concordat;

import org.jspecify.annotations.NullMarked;
