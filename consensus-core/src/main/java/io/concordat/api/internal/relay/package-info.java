/** The relays that read an outbox, call the program's receiver, and acknowledge the messages. */
@NullMarked
package io.concordat.api.internal.relay;

import org.jspecify.annotations.NullMarked;
