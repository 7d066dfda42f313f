package io.concordat.engine.internal.handover;

import io.concordat.protocol.Message;
import java.util.ArrayList;
import java.util.List;

/** Records to whom a part of a handover sends, and whom it reports. */
final class RecordedLinks implements EpochLinks {
    final List<Integer> receivers = new ArrayList<>();
    final List<Integer> forgers = new ArrayList<>();

    @Override
    public void send(int to, Message message) {
        receivers.add(to);
    }

    @Override
    public List<Integer> connected() {
        return List.of();
    }

    @Override
    public void forged(int node, String what) {
        forgers.add(node);
    }
}
