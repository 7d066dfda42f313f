/**
 * Several services in one group. {@code Services} runs them as one state machine, and a client reaches its service
 * through a {@code ServiceLink}.
 */
@NullMarked
package io.concordat.services;

import org.jspecify.annotations.NullMarked;
