/**
 * The sessions, changes, reports and errors that programs get from {@code ConcordatClient} and {@code ConcordatAdmin}.
 */
@NullMarked
package io.concordat.client;

import org.jspecify.annotations.NullMarked;
