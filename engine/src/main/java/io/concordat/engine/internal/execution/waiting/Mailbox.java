package io.concordat.engine.internal.execution.waiting;

import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.HintQuestion;
import io.concordat.feed.internal.Hints;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The news for one client of a group, and its open question. Each piece of news is sent once. A client that has missed
 * an answer asks afresh, and makes new attempts for the calls that are not watched then. Confined to the applying loop.
 *
 * @param <W> a waiting call
 */
final class Mailbox<W> {
    /** Only a hint is urgent. A client that makes many attempts learns of their watches together. */
    private static final long CONFIRMATION_NANOS = 200_000_000;

    /** A client that asks no question for so long is gone. */
    private static final long ABANDONED_NANOS = 5_000_000_000L;
    /** Naming all calls again costs the applying loop, so the next time waits this long for each of them. */
    private static final long PAUSE_PER_REPEATED_NANOS = 50_000;

    final Bytes clientKey;
    final Map<Long, W> calls = new LinkedHashMap<>();

    private final Clock clock;
    private final WakeUp wakeUp;
    private final Runnable abandoned;
    private final Function<W, Hints.Notice> lastNews;
    private final Map<Long, Hints.Notice> urgent = new LinkedHashMap<>();
    private final Map<Long, Hints.Notice> confirmations = new LinkedHashMap<>();
    private @Nullable OpenHintQuestion open;
    private @Nullable ClientConnection connection;
    private boolean afresh = true;
    private boolean owesAllNews;
    private long repeatAt;
    private long askedAt;
    private long confirmAt;

    /** @param lastNews what the client should know of a call now */
    Mailbox(Bytes clientKey, Loop loop, Clock clock, Function<W, Hints.Notice> lastNews, Runnable abandoned) {
        this.lastNews = lastNews;
        this.clientKey = clientKey;
        this.clock = clock;
        this.abandoned = abandoned;
        this.wakeUp = new WakeUp(loop, clock, this::send);
        this.askedAt = clock.monotonicNanos();
        this.repeatAt = askedAt;
        wakeUp.by(askedAt + ABANDONED_NANOS);
    }

    /** Replaces the unsent news of its call. Call {@link #send} after the last one. */
    void add(Hints.Notice notice) {
        drop(notice.call());
        if (notice.news() == Hints.News.WATCHED) {
            confirmAt = confirmations.isEmpty() ? clock.monotonicNanos() + CONFIRMATION_NANOS : confirmAt;
            confirmations.put(notice.call(), notice);
        } else if (urgent.size() < HintQuestion.CALLS_OF_A_KEY) {
            urgent.put(notice.call(), notice);
        } else {
            // The client lets its news pile up. What is not confirmed again counts as changed.
            urgent.clear();
            afresh = true;
        }
    }

    void drop(long call) {
        urgent.remove(call);
        confirmations.remove(call);
    }

    void asked(OpenHintQuestion question) {
        if (open != null) {
            open.answer(new Hints(false, List.of()));
        }
        open = question;
        connection = question.from();
        askedAt = clock.monotonicNanos();
        owesAllNews |= question.question().afresh();
    }

    boolean isOf(ClientConnection client) {
        return client.equals(connection);
    }

    /** Answers the open question if that is due. */
    void send() {
        long now = clock.monotonicNanos();
        OpenHintQuestion question = open;
        if (question == null) {
            if (now - askedAt >= ABANDONED_NANOS) {
                abandoned.run();
            } else {
                wakeUp.by(askedAt + ABANDONED_NANOS);
            }
            return;
        }
        if (owesAllNews && now < repeatAt) {
            wakeUp.by(repeatAt);
            return;
        } else if (owesAllNews) {
            calls.values().forEach(call -> add(lastNews.apply(call)));
            owesAllNews = false;
            afresh = true;
            repeatAt = now + calls.size() * PAUSE_PER_REPEATED_NANOS;
        }
        long latest = askedAt + HintQuestion.LONGEST_WAIT.toNanos();
        long due = afresh || !urgent.isEmpty() ? now : confirmations.isEmpty() ? latest : Math.min(latest, confirmAt);
        if (due > now) {
            wakeUp.by(due);
            return;
        }
        List<Hints.Notice> page = new ArrayList<>();
        move(urgent, page);
        move(confirmations, page);
        open = null;
        question.answer(new Hints(afresh, page));
        afresh = false;
        wakeUp.by(askedAt + ABANDONED_NANOS);
    }

    private static void move(Map<Long, Hints.Notice> from, List<Hints.Notice> page) {
        Iterator<Hints.Notice> all = from.values().iterator();
        while (all.hasNext() && page.size() < HintQuestion.PAGE) {
            page.add(all.next());
            all.remove();
        }
    }

    /** This member watches nothing for the client any more. */
    void close() {
        wakeUp.cancel();
        if (open != null) {
            open.answer(new Hints(true, List.of()));
            open = null;
        }
    }
}
