/** Wrappers that change how a state machine is hosted: on disk, as a type, or in several versions. */
@NullMarked
package io.concordat.machine.internal;

import org.jspecify.annotations.NullMarked;
