/** The services that only the built-in workloads need. */
@NullMarked
package io.concordat.jepsen.workload.internal;

import org.jspecify.annotations.NullMarked;
