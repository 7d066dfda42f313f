/**
 * A test kit for replicated state machines: a whole cluster in one thread, with the production replicas, logs, sessions
 * and clients on a seeded schedule. Faults hit it, invariants are checked after every event, and at the end everything
 * must recover.
 *
 * <p>To test your own state machine, say how to draw its commands and queries:
 *
 * <pre>{@code
 * Simulation.of(new RaftFactory())
 *         .machine(MyMachine::new, random -> someCommand(random), random -> someQuery(random))
 *         .seeds(1, 100)
 *         .run()
 *         .orThrow();
 * }</pre>
 *
 * <p>That works with bytes. For a machine of records, use {@link io.concordat.simulation.Workload#typed}.
 *
 * <p>Then, in this order:
 *
 * <ol>
 *   <li>{@link io.concordat.simulation.Simulation} sets nodes, clients, time and faults.
 *   <li>{@link io.concordat.simulation.Workload.Model} checks what your commands mean. Without a model, replicas are
 *       compared with each other only.
 *   <li>A failure names its seed. {@link io.concordat.simulation.Trace} prints what happened in it, one line per event.
 * </ol>
 *
 * <p>Packages called {@code internal} are not part of the kit and may change at any time.
 */
@NullMarked
package io.concordat.simulation;

import org.jspecify.annotations.NullMarked;
