package io.concordat.engine.internal.epoch.kept;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.snapshot.PieceWindow;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;

/** The disk of a node, with the one writer that all its logs share. Thread-safe. */
public final class NodeStorage {
    /** For the parts that are the same in all epochs. */
    public final HostSetup setup;

    public final EpochHost epochs;
    public final LogWriter writer;
    public final ConfirmedStates confirmed;
    public final Loop readLoop;
    /** The free space of the log's volume, as of the last check. */
    public volatile long freeBytes = Long.MAX_VALUE;

    final PieceWindow pieces = new PieceWindow();

    public NodeStorage(HostSetup setup, EpochHost epochs, ConfirmedStates confirmed, Loop readLoop) {
        HostRuntime runtime = setup.runtime();
        this.setup = setup;
        this.epochs = epochs;
        this.writer = new LogWriter(runtime.newLoop("log"), setup.disk(), runtime.clock(), epochs::raiseFormat);
        this.confirmed = confirmed;
        this.readLoop = readLoop;
    }
}
