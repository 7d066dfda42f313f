package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.crypto.wire.EnvelopeWire.EnvelopeHeader;
import io.concordat.crypto.wire.EnvelopeWire.SignedHeader;
import io.concordat.engine.internal.clocks.ClockMessage;
import io.concordat.engine.internal.handover.EpochCodec;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.EpochMessage.Entries;
import io.concordat.engine.internal.handover.EpochMessage.ProvedEntry;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.snapshot.SnapshotMessage.SnapshotCodec;
import io.concordat.protocol.Message;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of snapshots and epochs. They pass no protocol, so the adversary meets them as frames on a route. */
record EngineMessages(Envelope.Route route, Signer signer) implements MessageFields.Sealing {
    static EngineMessages along(EnvelopeHeader header, Signer signer) {
        GroupContext context =
                new GroupContext(Protobuf.bytes(header.getCluster()), header.getGroup(), header.getEpoch());
        return new EngineMessages(
                new Envelope.Route(
                        context,
                        header.getSender(),
                        header.getSenderIncarnation(),
                        header.getReceiver(),
                        header.getReceiverIncarnation()),
                signer);
    }

    /** Null unless the frame holds an envelope of a group. */
    static @Nullable EngineMessages along(Frame frame, Signer signer) {
        try {
            SignedHeader outer = SignedHeader.parseFrom(frame.header().toArray());
            EnvelopeHeader header = EnvelopeHeader.parseFrom(outer.getHeader());
            boolean whole = header.getCluster().size() == GroupContext.CLUSTER_ID_LENGTH
                    && header.getGroup() >= 0
                    && header.getGroup() < ClockMessage.GROUP // readings and shared heartbeats belong to no group
                    && header.getEpoch() >= 0;
            return whole ? along(header, signer) : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Null for messages of the protocol, which are changed before they are encoded. */
    static @Nullable Message read(Frame frame) {
        try {
            Envelope envelope = Envelope.parse(frame);
            return envelope.kind() < EpochMessage.FIRST_KIND
                    ? null
                    : envelope.decode(new SnapshotCodec(new EpochCodec()), EpochRecords.ANY_SIZE);
        } catch (MalformedException | BadSignatureException e) {
            return null;
        }
    }

    Frame write(Message message) {
        return Envelope.seal(route, message, message.signed() ? signer : null);
    }

    /** Changed entries get a chain that fits, so that only certificates can refute them. */
    @Override
    public Object seal(Object record, String changed) {
        if (!(record instanceof Entries answer) || !changed.equals("entries")) {
            return record;
        }
        List<ProvedEntry> chained = new ArrayList<>();
        LogEntry previous = null;
        for (ProvedEntry each : answer.entries()) {
            LogEntry entry = each.entry();
            previous = previous == null
                    ? entry
                    : LogChain.append(previous.hash(), entry.term(), entry.batch(), route.context());
            chained.add(new ProvedEntry(previous, each.certificate()));
        }
        return new Entries(answer.term(), answer.index(), answer.leader(), chained);
    }
}
