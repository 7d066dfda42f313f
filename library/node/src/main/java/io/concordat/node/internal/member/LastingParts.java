package io.concordat.node.internal.member;

import io.concordat.config.Settings;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.NodeKeys;
import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.transport.Transport;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a node has in all epochs.
 *
 * @param own its settings that other nodes need not share
 * @param refusals what its transport has refused or dropped
 */
public record LastingParts(
        int self,
        Settings own,
        MachineCatalog machines,
        NodeKeys keys,
        Disk disk,
        NodeStores stores,
        Transport transport,
        ThreadRuntime runtime,
        Supplier<SortedMap<String, Long>> refusals,
        Consumer<String> failed) {}
