/** The store as a state machine, and the immutable views of it that other threads read. */
@NullMarked
package io.concordat.etcd.internal.state;

import org.jspecify.annotations.NullMarked;
