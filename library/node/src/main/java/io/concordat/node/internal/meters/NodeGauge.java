package io.concordat.node.internal.meters;

import java.util.function.Supplier;

/** A metric of a node that is not in the status of its groups. {@code value} is called on any thread. */
public record NodeGauge(String name, String help, Supplier<Number> value) {}
