package example.parts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Orders.Place;
import example.parts.Orders.Reply;
import example.parts.Orders.Several;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.StateRequests;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    private static final long DAY = Orders.RETENTION.toNanos();
    private static final Place ORDER = new Place("a", 0);

    private final DirectCalls calls = new DirectCalls();

    @Test
    void anIdIsExecutedAgainExactlyWhenItsRetentionHasPassed() throws Exception {
        record Execution(long at, long count) {}
        Map<String, Execution> model = new HashMap<>();
        Random random = new Random(1);
        long count = 0;
        for (int i = 0; i < 20_000; i++) {
            calls.now += random.nextInt(200) == 0 ? DAY / 2 : random.nextInt(3) * (DAY / 200);
            String id = "id" + random.nextInt(300);
            if (!model.containsKey(id) || calls.now - model.get(id).at() >= DAY) {
                model.put(id, new Execution(calls.now, ++count));
            }
            assertThat(calls.submit(new Place(id, 0)).count())
                    .isEqualTo(model.get(id).count());
        }
    }

    @Test
    void otherContentOrAnotherCallerGetsNeitherTheReplyNorAnExecution() throws Exception {
        Reply first = calls.submit(ORDER);
        Hash before = calls.state.root();
        assertThat(calls.submit(new Place("a", 1))).isEqualTo(Orders.REUSED);
        for (String other : new String[] {"bank", "member-a", null}) {
            calls.caller = other;
            assertThat(calls.submit(ORDER)).isEqualTo(Orders.REUSED);
        }
        calls.caller = "shop";
        assertThat(calls.submit(ORDER)).isEqualTo(first);
        assertThat(calls.state.root()).isEqualTo(before);
    }

    @Test
    void eachPartyHasItsOwnIdsWhichAllItsKeysCanRepeat() throws Exception {
        calls.activate(new PartyOrders());
        assertThat(countFor("member-a", ORDER)).isEqualTo(1);
        assertThat(countFor("member-b", ORDER)).isEqualTo(2);
        assertThat(countFor(null, ORDER)).isEqualTo(3);
        assertThat(countFor("a.shop", ORDER)).isEqualTo(1);
        assertThat(calls.submit(new Place("a", 1))).isEqualTo(Orders.REUSED);
        assertThat(countFor("b/c", new Place("x", 0))).isEqualTo(4);
        assertThat(countFor("c", new Place("x/b", 0))).isEqualTo(5);
        calls.now += DAY;
        assertThat(countFor("a.shop", ORDER)).isEqualTo(6);
    }

    @Test
    void aRepeatAcrossTheSwitchToPartiesIsNotExecutedAgain() throws Exception {
        Place ofMember = new Place("m", 0);
        Orders.Several ofOnceFor = new Orders.Several(List.of("s"));
        countFor("a.shop", ORDER);
        countFor("member-a", ofMember);
        calls.submit(ofOnceFor);
        Hash before = calls.state.root();

        calls.activate(new PartyOrders());

        assertThat(countFor("a.shop", ORDER)).isEqualTo(1);
        assertThat(countFor("member-a", ofMember)).isEqualTo(2);
        assertThat(countFor("all.shop", ofOnceFor)).isEqualTo(3);
        assertThat(calls.state.root()).isEqualTo(before);
        assertThat(countFor("b.shop", ORDER)).isEqualTo(4);
        assertThat(countFor("a.shop", ORDER)).isEqualTo(1);
    }

    private long countFor(@Nullable String caller, Orders.Request request) throws Exception {
        calls.caller = caller;
        return calls.submit(request).count();
    }

    @Test
    void aCallerThatTheMachineNamesCanRepeatWithARenamedKey() throws Exception {
        calls.activate(new Orders() {
            private StateRequests<Request, Reply> requests;

            @Override
            public void open(KeyedState state) {
                super.open(state);
                requests = new StateRequests<>(state, "ids", this, RETENTION);
            }

            @Override
            protected Reply execute(Request request, Command context) {
                return requests.onceFor("shop", "a", context, REUSED, () -> new Reply(calls.now, Map.of()));
            }
        });
        Reply first = calls.submit(ORDER);
        calls.caller = "shop-2";
        calls.now++;
        assertThat(calls.submit(ORDER)).isEqualTo(first);
    }

    @Test
    void anItemCanBeRepeatedAloneOnlyIfItHadACommandOfItsOwn() throws Exception {
        calls.activate(new Orders() {
            private StateRequests<Request, Reply> requests;

            @Override
            public void open(KeyedState state) {
                super.open(state);
                requests = new StateRequests<>(state, "ids", this, RETENTION);
            }

            @Override
            protected Reply execute(Request request, Command context) {
                Reply last = DONE;
                for (String id : ((Several) request).ids()) {
                    last = requests.once(id, context, REUSED, () -> new Reply(calls.now, Map.of()));
                }
                return last;
            }
        });
        calls.submit(new Several(List.of("a", "b")));
        Reply alone = calls.submit(new Several(List.of("c")));
        calls.now++;

        assertThat(calls.submit(new Several(List.of("b")))).isEqualTo(Orders.REUSED);
        assertThat(calls.submit(new Several(List.of("c")))).isEqualTo(alone);
    }

    @Test
    void theProgramsOfAllMembersAreOneCaller() throws Exception {
        for (String member : new String[] {"member-a", "member-b", null}) {
            calls.caller = member;
            assertThat(calls.submit(ORDER).count()).isEqualTo(1);
        }
    }

    @Test
    void aRepeatIsRecognizedAfterUpgradesOfClientAndMachine() throws Exception {
        Reply first = calls.submit(ORDER);
        calls.clientVersion = "2";
        Place withFee = new Place("b", 0, 3);
        // Only before revision 10 is a request served without a value of a later version.
        Reply second = new OldRevisionCall(9, what -> {}).run(() -> calls.submit(withFee));
        calls.activate(new Orders("2", Orders.RETENTION));
        assertThat(calls.submit(ORDER)).isEqualTo(first);
        assertThat(calls.submit(withFee)).isEqualTo(second);

        calls.clientVersion = "1";
        Reply third = calls.submit(new Place("c", 0));
        calls.clientVersion = "2";
        assertThat(calls.submit(new Place("c", 0))).isEqualTo(third);
        assertThat(calls.submit(new Place("c", 0, 3))).isEqualTo(Orders.REUSED);
    }

    @Test
    void theRoomStaysWhatTheManualSays() throws Exception {
        int replyBytes = 0;
        for (int i = 0; i < 5_000; i++) {
            calls.now += DAY / 1_000;
            replyBytes = Orders.CODEC
                    .replies()
                    .encode(calls.submit(new Place("id" + i, 0)))
                    .length();
        }
        assertThat(calls.state.bytes() / 1_000 - replyBytes).isBetween(130L, 140L);
    }

    @Test
    void aFullStateUsesTheRoomOfExpiredIdsThatShareAPageWithNewerOnes() throws Exception {
        calls.submit(ORDER);
        calls.submit(new Place("b", 0));
        calls.now = DAY - 1;
        Reply newer = calls.submit(new Place("c", 0));
        calls.limit = calls.state.bytes();
        assertThat(calls.submit(new Place("d", 0))).isEqualTo(DirectCalls.FULL);
        calls.now = DAY;
        assertThat(calls.submit(new Place("d", 0)).count()).isEqualTo(4);
        assertThat(calls.submit(new Place("c", 0))).isEqualTo(newer);
    }

    @Test
    void aNewRetentionAppliesToStoredIds() throws Exception {
        calls.submit(ORDER);
        calls.now = 2 * DAY;
        calls.activate(new Orders("2", Duration.ofSeconds(Long.MAX_VALUE)));
        assertThat(calls.submit(ORDER).count()).isEqualTo(1);
        calls.activate(new Orders("3", Duration.ofHours(1)));
        assertThat(calls.submit(ORDER).count()).isEqualTo(2);
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> calls.submit(new Place(null, 0))).hasMessageContaining("the request id is null");
        assertThatThrownBy(() -> calls.submit(new Place("", 0))).hasMessageContaining("the request id is empty");
        assertThatThrownBy(() -> calls.activate(new Orders("1", Duration.ZERO)))
                .hasMessageContaining("must be positive");
        assertThatThrownBy(() -> calls.activate(new Orders("1".repeat(256), Orders.RETENTION)))
                .hasMessageContaining("at most 255");
        assertThatThrownBy(() -> new StateRequests<>(calls.state, "", new Orders(), Orders.RETENTION))
                .hasMessageContaining("1 to 127 bytes");
        calls.activate(new Orders() {
            @Override
            public boolean onlyAdds(Bytes command) {
                return true;
            }
        });
        assertThatThrownBy(() -> calls.submit(ORDER)).hasMessageContaining("onlyAdds() must return false");
    }
}
