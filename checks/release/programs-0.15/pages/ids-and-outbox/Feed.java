import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Query;
import io.concordat.records.RecordCodec;
import io.concordat.remote.ConcordatClient;
import java.util.SortedMap;

class Feed {
    sealed interface Request {}
    record Unsent(String party) implements Request, Query.Returning<SortedMap<Long, String>> {}
    record Seen(String party, long through) implements Request, Command.Returning<Boolean> {}

    static void print(ConcordatClient client) throws Exception {
        var shop = client.group("shop", RecordCodec.calls(Request.class));
        OutboxRelay.of("notices", Codec.UTF8)
                .untilRevision11(RecordCodec.calls(Request.class), new Unsent("feed"), n -> new Seen("feed", n))
                .startForParty(shop, "feed", (origin, batch) -> System.out.println(batch)).ended().get();
    }
}
