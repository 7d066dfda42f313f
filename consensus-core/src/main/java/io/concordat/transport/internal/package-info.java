/** What frames carry, and a network within one process. */
@NullMarked
package io.concordat.transport.internal;

import org.jspecify.annotations.NullMarked;
