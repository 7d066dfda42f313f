/** The commands for counters and rate limits. */
@NullMarked
package io.concordat.cli.services;

import org.jspecify.annotations.NullMarked;
