/**
 * A program that uses a cluster without hosting a member: {@link io.concordat.remote.ConcordatClient}. Needs neither
 * the engine nor RocksDB.
 */
@NullMarked
package io.concordat.remote;

import org.jspecify.annotations.NullMarked;
