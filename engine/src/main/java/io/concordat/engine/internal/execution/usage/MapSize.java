package io.concordat.engine.internal.execution.usage;

/** The size of a map in all groups of a machine: bytes if it is {@code onDisk}, and otherwise entries. */
public record MapSize(String machine, String map, boolean onDisk, long size) {}
