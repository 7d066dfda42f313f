package io.concordat.etcd.internal.port;

import java.util.function.Consumer;

/** The handler of a connection that carries calls. Confined to its loop. */
interface Protocol {
    /** {@code visitor} may end the call, or the connection. */
    void forEachCall(Consumer<Exchange> visitor);
}
