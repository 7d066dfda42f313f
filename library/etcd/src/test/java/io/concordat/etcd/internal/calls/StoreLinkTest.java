package io.concordat.etcd.internal.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.MemberIdentity;
import io.concordat.config.Limits;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.etcd.internal.auth.MemberSeals;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Store.Rules;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.concordat.services.ServiceLink;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The read after a write, which makes the leader send its commit index to all followers. */
class StoreLinkTest {
    private static final int SELF = 1;
    private static final long WRITTEN = 7;

    private final List<Runnable> timers = new ArrayList<>();
    private final List<Bytes> queries = new ArrayList<>();
    private final AppliedViews views = new AppliedViews();

    /** A later entry may have left the leader before the write was committed, so it does not replace the read. */
    @ParameterizedTest
    @CsvSource({"1, 7", "1, 8", "2, 6", "2, 7"})
    void theLastWriteIsFollowedByAReadWhateverThisNodeHasApplied(int leader, long applied) {
        StoreLink link = link();
        link.availability.markCaughtUp();
        link.availability.update(new GroupStatus(leader == SELF ? "leader" : "follower", 1, leader, 0, 0), 0);
        assertThat(link.write(StoreCommand.newBuilder())).isCompleted();

        EtcdStore store = new EtcdStore(ThirdRevisionRules::orPresent).publishTo(views::publish);
        store.open(new MerkleState());
        store.settled(applied, 0);
        timers.forEach(Runnable::run);
        assertThat(queries).hasSize(1);
    }

    @Test
    void aWatchAtAMemberWhoseStateDiffersEndsAsCompacted() {
        StoreLink link = link();
        link.availability.markCaughtUp();
        EtcdStore store = new EtcdStore(ThirdRevisionRules::orPresent).publishTo(views::publish);
        store.open(new MerkleState());
        store.settled(1, 0);
        List<String> sent = new ArrayList<>();
        Responder out = new Responder() {
            @Override
            public boolean ready() {
                return true;
            }

            @Override
            public void send(Message message) {
                WatchResponse response = (WatchResponse) message;
                sent.add(response.getCanceled() ? "compacted at " + response.getCompactRevision() : "created");
            }

            @Override
            public void end(EtcdException error) {
                sent.add("ended");
            }
        };
        WatchHub hub = new WatchHub(Runnable::run, views::newest, revision -> ResponseHeader.getDefaultInstance());
        // Without users, nothing asks for a token.
        new WatchCall(out, new Caller(link, null, null), hub)
                .received(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                        .build());
        link.availability.stateDiffers();
        assertThat(sent).containsExactly("created", "compacted at 1", "ended");
    }

    private StoreLink link() {
        Group main = stub(Group.class, Map.of("withOwnSession", stub(Group.class, Map.of())));
        Node node = stub(Node.class, Map.of("id", SELF, "group", main));
        ServiceFront.Context context = stub(
                ServiceFront.Context.class,
                Map.of(
                        "node",
                        node,
                        "cluster",
                        Bytes.wrap(new byte[16]),
                        "protocol",
                        "raft",
                        "limits",
                        Limits.DEFAULTS));
        Outcome reply =
                new Outcome.Reply(Protobuf.encode(StoreReply.newBuilder().setIndex(WRITTEN)));
        ServiceLink group = ServiceLink.of(command -> completedFuture(reply), query -> {
            queries.add(query);
            return new CompletableFuture<>();
        });
        Backend backend = new Backend(
                context,
                new MemberSeals(stub(MemberIdentity.class, Map.of())),
                any -> group,
                null,
                Rules::getDefaultInstance,
                List::of);
        return new StoreLink(backend, views, stub(ScheduledExecutorService.class, Map.of()));
    }

    /** Answers by the name of the method, or with null. Scheduled tasks go to {@link #timers}. */
    private <T> T stub(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("schedule")) {
                        timers.add((Runnable) arguments[0]);
                    }
                    return answers.get(method.getName());
                }));
    }
}
