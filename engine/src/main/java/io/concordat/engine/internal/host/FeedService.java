package io.concordat.engine.internal.host;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.config.Limits;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.feed.FeedExtract;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedQuestion;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions of clients that follow changes, from the {@link ChangeFeed}s of this node. The client keeps the
 * position, so the node holds only the questions that wait. They never reach a replica: a listener adds nothing to the
 * log, and lets an idle group sleep. Thread-safe.
 */
final class FeedService {
    private static final int OPEN_OF_ONE_KEY = 4_096;
    private static final int OPEN_OF_ALL_KEYS = 32_768;
    /** A connection's queue has room for so many full pages, so that listeners leave room for replies. */
    private static final int PAGES_PER_CONNECTION = 16;

    private final HostedGroups groups;
    private final Map<Bytes, Integer> openByKey = new TreeMap<>(); // under this
    private int open; // under this
    private @Nullable Loop loop; // under this

    /** Confined to the loop. */
    private final Map<Integer, HostSetup.HostedGroup> hosted = new TreeMap<>();

    private long hostedIn = -1;
    private @Nullable FeedRights rights;

    FeedService(HostedGroups groups) {
        this.groups = groups;
    }

    /** On an I/O thread. */
    void ask(AdminCall call, FeedQuestion question) {
        if (admits(call.client().clientKey())) {
            loop().execute(new OpenQuestion(call, question)::begin);
        } else {
            call.refuse(ErrorCode.BUSY, "too many listeners wait at this node");
        }
    }

    /** Most nodes have no remote listener, and need no thread for one. */
    private synchronized Loop loop() {
        if (loop == null) {
            loop = groups.storage().setup.runtime().newLoop("changes");
        }
        return loop;
    }

    private synchronized boolean admits(Bytes key) {
        if (open == OPEN_OF_ALL_KEYS || openByKey.getOrDefault(key, 0) == OPEN_OF_ONE_KEY) {
            return false;
        }
        open++;
        openByKey.merge(key, 1, Integer::sum);
        return true;
    }

    private synchronized void answered(Bytes key) {
        open--;
        openByKey.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
    }

    private HostSetup.@Nullable HostedGroup group(int id) {
        HostSetup newest = groups.setup();
        if (hostedIn != newest.genesis().epoch()) {
            hostedIn = newest.genesis().epoch();
            hosted.clear();
            newest.groups().forEach(group -> hosted.put(group.id(), group));
        }
        return hosted.get(id);
    }

    /**
     * The rights of the newest epoch that this node has verified. No group here has executed anything of a later one.
     */
    private FeedRights rights() {
        EpochHistory history = groups.history();
        if (rights == null || rights.epoch() != history.epoch()) {
            rights = new FeedRights(groups.storage().setup, history);
        }
        return rights;
    }

    /** Confined to the loop. One whose connection has closed ends with its wait. */
    private final class OpenQuestion {
        private final AdminCall call;
        private final int group;
        private final FeedQuestion question;
        private Runnable endWait = () -> {};
        private boolean done;

        OpenQuestion(AdminCall call, FeedQuestion question) {
            this.call = call;
            this.group = call.group();
            this.question = question;
        }

        void begin() {
            HostSetup.HostedGroup known = group(group);
            ChangeFeed feed = known == null ? null : known.changes();
            if (isRemoved()) {
                return;
            }
            if (known == null) {
                refuse(ErrorCode.NOT_READY, "this node does not host the group yet");
            } else if (feed == null) {
                refuse(ErrorCode.USAGE, "the group consists of services, whose changes are not kept");
            } else if (!isRefused()) {
                Loop own = loop();
                Loop.Timer timeout = own.schedule(FeedQuestion.LONGEST_WAIT.toNanos(), () -> answer(feed));
                Runnable forget = feed.whenExecuted(question.from().index(), () -> own.execute(() -> answer(feed)));
                endWait = () -> {
                    timeout.cancel();
                    forget.run();
                };
            }
        }

        private void answer(ChangeFeed feed) {
            if (done) {
                return;
            }
            FeedExtract extract = feed.extract(question.from().index());
            // Rights are checked after reading: no change that follows a revocation may leave under the old rights.
            if (isRemoved() || isRefused()) {
                return;
            }
            if (extract == null) {
                refuse(ErrorCode.NOT_READY, "this member is repairing its state");
            } else {
                FeedPage page = extract.page(question.from(), pageBytes());
                finish();
                call.answer(page.encode());
            }
        }

        private boolean isRemoved() {
            boolean removed = groups.hasRemoved(group);
            if (removed) {
                refuse(RemovedGroup.CODE, RemovedGroup.message(""));
            }
            return removed;
        }

        private boolean isRefused() {
            String refusal = rights().refusal(call.client().clientKey(), group);
            if (refusal != null) {
                refuse(ErrorCode.WRONG_IDENTITY, refusal);
            }
            return refusal != null;
        }

        private int pageBytes() {
            Limits limits = groups.setup().limits();
            int allowed =
                    Math.min(limits.connectionOutboundBytes() / PAGES_PER_CONNECTION, limits.peerFrameBytes() / 2);
            return Math.max(0, Math.min(question.mostBytes(), Math.min(allowed, FeedPage.MOST_BYTES)));
        }

        private void refuse(ErrorCode code, String message) {
            finish();
            call.refuse(code, message);
        }

        private void finish() {
            done = true;
            endWait.run();
            answered(call.client().clientKey());
        }
    }
}
