/** Explains the mistakes of a user's state machine in tests: the first key that differs, and its exceptions. */
@NullMarked
package io.concordat.engine.internal.execution.diagnosis;

import org.jspecify.annotations.NullMarked;
