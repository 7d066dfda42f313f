/**
 * The CPUs of simulated machines. A task runs in no virtual time, and is paid for afterwards: its thread stays busy,
 * and its effects wait, until a core has spent what the task cost.
 */
@NullMarked
package io.concordat.simulation.internal.cpu;

import org.jspecify.annotations.NullMarked;
