/** Messages that later revisions have added to PBFT. The released {@code PbftMessage} is sealed and cannot grow. */
@NullMarked
package io.concordat.pbft.internal;

import org.jspecify.annotations.NullMarked;
