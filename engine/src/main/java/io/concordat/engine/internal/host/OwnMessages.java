package io.concordat.engine.internal.host;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import java.util.ArrayList;
import java.util.List;

/** Loads what a member has signed and may have to send again, and the batches that it refers to. */
final class OwnMessages {
    private static final int READ_BYTES = 1 << 20;

    private OwnMessages() {}

    /**
     * The batches of a whole window may not fit the heap. Beyond a bound, those are left out that the protocol will
     * read from the log anyway.
     *
     * @param restored the index after which the log is executed again
     * @param cacheBytes the group's share of the node's cache
     */
    static List<RecordOp.Put> load(OpenedLog opened, HostSetup host, long restored, int cacheBytes)
            throws StorageException {
        RecordLog log = opened.log();
        List<RecordOp.Put> messages =
                new ArrayList<>(log.records(RecordKind.OWN_MESSAGE, 0, Long.MAX_VALUE, Integer.MAX_VALUE));
        long room = cacheBytes / 8;
        long after = host.protocol().bodiesAfter(messages);
        while (after < Long.MAX_VALUE) {
            List<RecordOp.Put> bodies = log.records(RecordKind.BODY, after + 1, Long.MAX_VALUE, READ_BYTES);
            for (RecordOp.Put body : bodies) {
                room -= body.payload().length();
                if (room >= 0 || body.key().index() <= restored || !isLogged(body, opened)) {
                    messages.add(body);
                }
            }
            after = bodies.isEmpty()
                    ? Long.MAX_VALUE
                    : bodies.get(bodies.size() - 1).key().index();
        }
        return messages;
    }

    private static boolean isLogged(RecordOp.Put body, OpenedLog opened) throws StorageException {
        long index = body.key().index();
        return index <= opened.tail().index()
                && opened.log().read(index, index, READ_BYTES).stream()
                        .anyMatch(entry -> entry.batch().encoded().equals(body.payload()));
    }
}
