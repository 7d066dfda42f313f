package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Watch.Event;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A hub and one stream whose client creates and cancels watchers at random, and often does not read. */
final class WatchingClient implements Responder {
    private final Random random;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final WatchHub hub;
    private final WatchHub.Handle stream;
    private final Map<Long, WatchCreateRequest> asked = new HashMap<>();
    private final List<WatchResponse> messages = new ArrayList<>();
    private StoreView view;
    private long room = Long.MAX_VALUE;
    private int viewsToMiss;

    WatchingClient(Random random) {
        this.random = random;
        this.hub = new WatchHub(tasks::add, () -> view, revision -> ResponseHeader.newBuilder()
                .setRevision(revision)
                .build());
        this.stream = hub.open(this, (view, range) -> {});
    }

    @Override
    public boolean ready() {
        return room > 0;
    }

    @Override
    public void send(Message response) {
        room--;
        messages.add((WatchResponse) response);
    }

    @Override
    public void end(EtcdException error) {
        throw new AssertionError("the stream has ended", error);
    }

    /** Gets the views of all replicas. Sometimes it misses many, as a node does that then installs a snapshot. */
    void offer(StoreView next) {
        if ((view != null && next.index() <= view.index()) || viewsToMiss-- > 0) {
            return;
        }
        viewsToMiss = random.nextInt(60) == 0 ? random.nextInt(400) : 0;
        view = next;
        hub.advanced();
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> {
                long id = asked.size() + 1L;
                asked.put(
                        id,
                        new RandomRequests(random, view.revision())
                                .watch().toBuilder()
                                        .setWatchId(id)
                                        .setProgressNotify(true)
                                        .build());
                stream.received(WatchRequest.newBuilder()
                        .setCreateRequest(asked.get(id))
                        .build());
            }
            case 3 ->
                stream.received(Texts.parse(
                        WatchRequest.getDefaultInstance(),
                        "cancel_request { watch_id: " + random.nextInt(asked.size() + 1) + " }"));
            case 4 -> askForProgress();
            case 5 -> hub.notifyIdle();
            case 6 -> read(random.nextInt(3));
            case 7, 8 -> read(random.nextInt(300));
            default -> {}
        }
        runTasks(random.nextInt(4));
    }

    private void askForProgress() {
        stream.received(WatchRequest.newBuilder()
                .setProgressRequest(Empty.getDefaultInstance())
                .build());
    }

    private void read(long count) {
        room = count;
        stream.writable();
    }

    private void runTasks(long most) {
        for (long i = 0; i < most && !tasks.isEmpty(); i++) {
            tasks.removeFirst().run();
        }
    }

    /** What one watcher must still get. */
    private static final class Expected {
        final WatchCreateRequest request;
        long next;

        Expected(WatchCreateRequest request, long createdAt) {
            this.request = request;
            this.next = request.getStartRevision() == 0 ? createdAt + 1 : request.getStartRevision();
        }

        List<Event> takeUpTo(long revision, ReferenceStore reference) {
            List<Event> events = new ArrayList<>();
            ByteString key = request.getKey().isEmpty() ? Texts.bytes("\0") : request.getKey();
            for (; next <= revision; next++) {
                reference.eventsOf(next).stream()
                        .filter(event -> ReferenceStore.covers(
                                key, request.getRangeEnd(), event.getKv().getKey()))
                        .filter(event -> !request.getFiltersValueList().contains(event.getTypeValue()))
                        .forEach(events::add);
            }
            return events;
        }
    }

    /**
     * Reads the rest, and checks all messages: events are ordered, unique, whole revisions, without a gap, filtered
     * exactly and with the right previous value; progress covers only what was sent; a watcher loses events only when
     * it is cancelled for a compaction. Returns how many events and how many such cancellations there were.
     */
    List<Integer> verify(ReferenceStore reference) {
        hub.advanced();
        read(Long.MAX_VALUE);
        runTasks(Long.MAX_VALUE);
        Map<Long, Expected> open = new HashMap<>();
        int events = 0;
        int overtaken = 0;
        for (WatchResponse message : messages) {
            long id = message.getWatchId();
            long revision = message.getHeader().getRevision();
            assertThat(revision).isPositive();
            if (message.getCreated()) {
                assertThat(message.getCanceled()).isEqualTo(id == -1);
                assertThat(id == -1 ? null : open.put(id, new Expected(asked.get(id), revision)))
                        .isNull();
            } else if (message.getCanceled()) {
                Expected watcher = open.remove(id);
                assertThat(watcher).isNotNull();
                if (message.getCompactRevision() != 0) {
                    assertThat(watcher.next).isLessThan(message.getCompactRevision());
                    overtaken++;
                }
            } else if (message.getEventsCount() == 0) {
                for (Expected watcher : id == -1 ? open.values() : List.of(open.get(id))) {
                    assertThat(watcher.next).isLessThanOrEqualTo(revision + 1);
                    assertThat(watcher.takeUpTo(revision, reference)).isEmpty();
                }
            } else {
                verifyEvents(message.getEventsList(), open.get(id), reference);
                assertThat(open.get(id).takeUpTo(revision, reference))
                        .as("events that the header covers, and that are not sent yet")
                        .isEmpty();
                events += message.getEventsCount();
            }
        }
        open.values().forEach(watcher -> assertThat(watcher.takeUpTo(view.revision(), reference))
                .isEmpty());
        return List.of(events, overtaken);
    }

    private void verifyEvents(List<Event> got, Expected watcher, ReferenceStore reference) {
        List<Event> expected = watcher.takeUpTo(got.get(got.size() - 1).getKv().getModRevision(), reference);
        assertThat(got).hasSameSizeAs(expected);
        for (int i = 0; i < got.size(); i++) {
            Event event = expected.get(i);
            boolean mayLack = reference.wasCompactedAt(event.getKv().getModRevision())
                    && !got.get(i).hasPrevKv();
            assertThat(got.get(i))
                    .isEqualTo(
                            watcher.request.getPrevKv() && !mayLack
                                    ? event
                                    : event.toBuilder().clearPrevKv().build());
        }
    }
}
