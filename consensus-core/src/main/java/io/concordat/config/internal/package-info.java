/** The arithmetic of quorums, for all modules. */
@NullMarked
package io.concordat.config.internal;

import org.jspecify.annotations.NullMarked;
