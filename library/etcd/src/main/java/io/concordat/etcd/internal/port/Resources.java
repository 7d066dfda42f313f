package io.concordat.etcd.internal.port;

import io.concordat.pacing.internal.PortBudget;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * What all connections of the port share.
 *
 * @param encoders for responses that are read from the store while they are sent
 * @param fillsAt the count of all bytes written to the store at which its present content and all later writes
 *     together would fill its quota
 */
public record Resources(PortBudget budget, Executor encoders, LongSupplier fillsAt) {}
