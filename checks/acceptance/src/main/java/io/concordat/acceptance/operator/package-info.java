/**
 * An operator performs the manual's procedures in a seeded order while a bank serves. All members run in this process,
 * on real files and sockets. {@link io.concordat.acceptance.operator.Run} is the place to start reading.
 */
@NullMarked
package io.concordat.acceptance.operator;

import org.jspecify.annotations.NullMarked;
