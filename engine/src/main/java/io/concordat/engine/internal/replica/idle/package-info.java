/** What a replica without work costs: its ticks, its sleep, shared heartbeats, and turns for elections. */
@NullMarked
package io.concordat.engine.internal.replica.idle;

import org.jspecify.annotations.NullMarked;
