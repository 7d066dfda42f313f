/** The HTTP port: health checks, metrics for Prometheus, and the status page. */
@NullMarked
package io.concordat.node.internal.http;

import org.jspecify.annotations.NullMarked;
