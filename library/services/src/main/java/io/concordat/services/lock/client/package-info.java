/** Deprecated names of the first release. Their successors are in {@code io.concordat.services.lock}. */
@NullMarked
package io.concordat.services.lock.client;

import org.jspecify.annotations.NullMarked;
