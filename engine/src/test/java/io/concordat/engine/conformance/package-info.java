/** What every {@link io.concordat.engine.internal.log.disk.Disk} must do, as cases that any test framework can run. */
@NullMarked
package io.concordat.engine.conformance;

import org.jspecify.annotations.NullMarked;
