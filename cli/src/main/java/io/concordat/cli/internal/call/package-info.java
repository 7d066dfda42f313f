/** Calls a user's state machine from the shell, with JSON in place of its records. */
@NullMarked
package io.concordat.cli.internal.call;

import org.jspecify.annotations.NullMarked;
