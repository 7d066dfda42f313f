package io.concordat.engine.internal.handover;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.engine.internal.handover.EpochMessage.AskOffers;
import io.concordat.engine.internal.handover.EpochMessage.AskReadIndex;
import io.concordat.engine.internal.handover.EpochMessage.Ended;
import io.concordat.engine.internal.handover.EpochMessage.Entries;
import io.concordat.engine.internal.handover.EpochMessage.Epochs;
import io.concordat.engine.internal.handover.EpochMessage.FetchEntries;
import io.concordat.engine.internal.handover.EpochMessage.Known;
import io.concordat.engine.internal.handover.EpochMessage.LaterOffer;
import io.concordat.engine.internal.handover.EpochMessage.Offers;
import io.concordat.engine.internal.handover.EpochMessage.ProvedEntry;
import io.concordat.engine.internal.handover.EpochMessage.ReadIndex;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;

/** Decodes {@link EpochMessage}s. Stateless; the input may be hostile. */
public final class EpochCodec implements Message.Codec {
    @Override
    public Message decode(Input input) throws MalformedException {
        ByteReader body = new ByteReader(input.body());
        ByteReader payload = new ByteReader(input.payload());
        EpochMessage message =
                switch (EpochMessageKind.numbered(input.kind())) {
                    case KNOWN -> new Known(epoch(body), body.flag());
                    case EPOCHS -> new Epochs(EpochUpdate.decode(payload));
                    case ENDED ->
                        new Ended(
                                epoch(body),
                                body.raw(HandoverCertificate.SIGNATURE_LENGTH).compact());
                    case FETCH_ENTRIES -> new FetchEntries(input.index());
                    case ENTRIES -> entries(input, body, payload);
                    case ASK_READ_INDEX -> new AskReadIndex(body.u64());
                    case READ_INDEX -> new ReadIndex(body.u64(), input.index());
                    case ASK_OFFERS -> new AskOffers();
                    case OFFERS -> offers(body);
                    case LATER_OFFER ->
                        new LaterOffer(
                                epoch(body), SnapshotId.decode(body), payload.sized(LaterOffer.MOST_PROOF_BYTES));
                };
        body.end();
        payload.end();
        if (message.term() != input.term() || message.index() != input.index()) {
            throw new MalformedException("kind " + input.kind() + " with a term or an index");
        }
        return message;
    }

    private static long epoch(ByteReader in) throws MalformedException {
        long epoch = in.u64();
        if (epoch < 0) {
            throw new MalformedException("epoch " + Long.toUnsignedString(epoch));
        }
        return epoch;
    }

    private static Entries entries(Input input, ByteReader body, ByteReader payload) throws MalformedException {
        Entries entries = new Entries(input.term(), input.index(), body.u32(), payload.list(48, EpochCodec::entry));
        if (!entries.lastHash().bytes().equals(body.raw(Hash.LENGTH))) {
            throw new MalformedException("other entries than the signed ones");
        }
        return entries;
    }

    private static ProvedEntry entry(ByteReader in) throws MalformedException {
        LogEntry entry = new LogEntry(
                in.u64(),
                new Hash(in.raw(Hash.LENGTH).compact()),
                Batch.decode(in.sized(in.remaining()), EpochRecords.ANY_SIZE));
        if (entry.term() < 0 || !entry.batch().intact()) {
            throw new MalformedException(
                    "entry " + entry.index() + " has no term, or a payload that differs from its digest");
        }
        return new ProvedEntry(entry, in.sized(in.remaining()));
    }

    private static Offers offers(ByteReader body) throws MalformedException {
        List<SnapshotId> offers = body.list(100, SnapshotId::decode);
        if (offers.size() > Offers.MOST) {
            throw new MalformedException(offers.size() + " offers, the limit is " + Offers.MOST);
        }
        return new Offers(offers);
    }
}
