/** Sessions, which execute each command exactly once and receive events in order. */
@NullMarked
package io.concordat.client.internal.session;

import org.jspecify.annotations.NullMarked;
