package io.concordat.api.internal;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.Map;

/**
 * The encoded messages of {@code PartyOutboxes}. No operation takes longer with more parties.
 *
 * <pre>
 * messages  party, u64 number, u64 serial  the message
 * counters  party                          u64 last number, u64 waiting messages, u64 last removed number
 *           empty key                      u64 last serial, u64 waiting messages of all parties, u64 0
 *           byte 255, party, …             the party's {@link MessageHistories}
 * heads     u64 serial                     empty; one entry for the oldest waiting message of each party
 * </pre>
 *
 * <p>A party is its length and its UTF-8 bytes. The serials and heads exist for the alerts, which detect a stuck relay
 * by a gauge that stands still. With the parties' own numbers, one that moves could hide one that is stuck.
 *
 * <p>The layout decides the replicated state, so no release may change it. Confined to the thread that calls the
 * machine.
 */
public final class PartyQueues {
    private static final Bytes ALL_PARTIES = Bytes.EMPTY;
    private static final Bytes HISTORIES = Bytes.wrap(new byte[] {(byte) 255});

    private final KeyedState messages;
    private final KeyedState counters;
    private final KeyedState heads;

    private record Counters(long last, long waiting, long removed) {
        Bytes encode() {
            return new ByteWriter(3 * Long.BYTES)
                    .u64(last)
                    .u64(waiting)
                    .u64(removed)
                    .toBytes();
        }
    }

    public PartyQueues(KeyedState messages, KeyedState counters, KeyedState heads) {
        this.messages = messages;
        this.counters = counters;
        this.heads = heads;
    }

    public MessageQueue of(String party) {
        return new MessageQueue(counters.scoped(Bytes.concat(HISTORIES, PartyMessageKey.prefix(party)))) {
            @Override
            public long lastNumber() {
                return countersOf(PartyMessageKey.prefix(party)).last;
            }

            @Override
            boolean isEmpty() {
                return waitingFor(party) == 0;
            }

            @Override
            void scanAfter(long after, Visitor visitor) {
                messages.scan(rangeOf(party), (key, message) -> {
                    long number = PartyMessageKey.numberIn(key);
                    return number <= after || visitor.visit(number, message);
                });
            }

            @Override
            void append(long number, Bytes message) {
                PartyQueues.this.append(party, number, message);
            }

            @Override
            int removeOldest(long through, int most) {
                return PartyQueues.this.remove(party, through, most);
            }
        };
    }

    private void append(String party, long number, Bytes message) {
        Bytes prefix = PartyMessageKey.prefix(party);
        Counters own = countersOf(prefix);
        Counters all = countersOf(ALL_PARTIES);
        Bytes key = PartyMessageKey.CODEC.encode(new PartyMessageKey(party, number, all.last + 1));
        messages.put(key, message);
        if (own.waiting == 0) {
            heads.put(PartyMessageKey.serialIn(key), Bytes.EMPTY);
        }
        counters.put(prefix, new Counters(number, own.waiting + 1, own.removed).encode());
        counters.put(ALL_PARTIES, new Counters(all.last + 1, all.waiting + 1, 0).encode());
    }

    /** The keys of the party's waiting messages, without the removed ones, over which a store would have to scan. */
    public KeyRange rangeOf(String party) {
        Bytes prefix = PartyMessageKey.prefix(party);
        long next = countersOf(prefix).removed + 1;
        return KeyRange.prefix(prefix).from(PartyMessageKey.CODEC.encode(new PartyMessageKey(party, next, 0)));
    }

    private int remove(String party, long through, int most) {
        long[] count = {0};
        long[] newest = {0};
        messages.scan(rangeOf(party), (key, message) -> {
            if (PartyMessageKey.numberIn(key) > through || count[0] == most) {
                if (count[0] > 0) {
                    heads.put(PartyMessageKey.serialIn(key), Bytes.EMPTY);
                }
                return false;
            }
            if (count[0]++ == 0) {
                heads.remove(PartyMessageKey.serialIn(key));
            }
            newest[0] = PartyMessageKey.numberIn(key);
            messages.remove(key);
            return true;
        });
        if (count[0] > 0) {
            Bytes prefix = PartyMessageKey.prefix(party);
            Counters own = countersOf(prefix);
            Counters all = countersOf(ALL_PARTIES);
            counters.put(prefix, new Counters(own.last, own.waiting - count[0], newest[0]).encode());
            counters.put(ALL_PARTIES, new Counters(all.last, all.waiting - count[0], 0).encode());
        }
        return (int) count[0];
    }

    public long waitingFor(String party) {
        return countersOf(PartyMessageKey.prefix(party)).waiting;
    }

    long waiting() {
        return countersOf(ALL_PARTIES).waiting;
    }

    /** The serial of the message that has waited longest; 0 for none. */
    long oldest() {
        Map.Entry<Bytes, Bytes> head = waiting() == 0 ? null : heads.first(KeyRange.all());
        return head == null ? 0 : head.getKey().u64(0);
    }

    private Counters countersOf(Bytes key) {
        Bytes stored = counters.get(key);
        return stored == null
                ? new Counters(0, 0, 0)
                : new Counters(stored.u64(0), stored.u64(Long.BYTES), stored.u64(2 * Long.BYTES));
    }
}
