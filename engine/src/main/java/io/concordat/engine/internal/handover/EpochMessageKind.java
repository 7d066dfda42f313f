package io.concordat.engine.internal.handover;

import io.concordat.bytes.MalformedException;
import io.concordat.transport.Transport.Lane;

/** How each {@link EpochMessage} travels: its kind on the wire, its lane, and whether it is signed. */
enum EpochMessageKind {
    KNOWN(EpochMessage.Known.class, 240, Lane.CONTROL, false),
    EPOCHS(EpochMessage.Epochs.class, 241, Lane.REPLICATION, false),
    ENDED(EpochMessage.Ended.class, 242, Lane.CONTROL, false),
    FETCH_ENTRIES(EpochMessage.FetchEntries.class, 243, Lane.CONTROL, false),
    ENTRIES(EpochMessage.Entries.class, 244, Lane.BULK, true),
    ASK_OFFERS(EpochMessage.AskOffers.class, 245, Lane.CONTROL, false),
    OFFERS(EpochMessage.Offers.class, 246, Lane.CONTROL, true),
    LATER_OFFER(EpochMessage.LaterOffer.class, 247, Lane.REPLICATION, true),
    ASK_READ_INDEX(EpochMessage.AskReadIndex.class, 248, Lane.CONTROL, false),
    READ_INDEX(EpochMessage.ReadIndex.class, 249, Lane.CONTROL, true);

    private static final EpochMessageKind[] ALL = values();

    final int number;
    final Lane lane;
    final boolean signed;
    private final Class<? extends EpochMessage> type;

    EpochMessageKind(Class<? extends EpochMessage> type, int number, Lane lane, boolean signed) {
        this.type = type;
        this.number = number;
        this.lane = lane;
        this.signed = signed;
    }

    static EpochMessageKind of(EpochMessage message) {
        for (EpochMessageKind kind : ALL) {
            if (kind.type.isInstance(message)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("no kind for " + message.getClass());
    }

    static EpochMessageKind numbered(int number) throws MalformedException {
        for (EpochMessageKind kind : ALL) {
            if (kind.number == number) {
                return kind;
            }
        }
        throw new MalformedException("unknown kind " + number);
    }
}
