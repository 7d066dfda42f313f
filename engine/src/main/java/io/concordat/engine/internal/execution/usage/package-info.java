/**
 * The time of the calls into state machines, and the sizes of their maps. No result depends on these metrics, and their
 * labels come from code and configuration, never from data.
 */
@NullMarked
package io.concordat.engine.internal.execution.usage;

import org.jspecify.annotations.NullMarked;
