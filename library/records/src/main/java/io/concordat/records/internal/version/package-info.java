/** Which parts of its records a version of a machine has. */
@NullMarked
package io.concordat.records.internal.version;

import org.jspecify.annotations.NullMarked;
