package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.change.internal.DateTolerance;
import io.concordat.change.internal.Release;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a setting that needs no engine revision from members that do not know its key, and would stop. Their own
 * refusal of the change is not enough: under PBFT it can be outvoted, and learners are not asked.
 */
final class ReleaseCheck {
    private static final String NEED = DateTolerance.KEY + " needs release 0.14 or later at every member";

    private ReleaseCheck() {}

    static boolean isNeeded(Configuration present, Configuration next) {
        return DateTolerance.isSet(next.settings()) && !DateTolerance.isSet(present.settings());
    }

    /** Fails unless each member that stays in {@code next} reports a release that knows the key. */
    static CompletableFuture<Void> of(ClientCore client, Configuration present, Configuration next) {
        List<Integer> staying = Survey.numbers(present.roster().members()).stream()
                .filter(node -> next.roster().member(node).isPresent())
                .toList();
        Duration timeout = Duration.ofNanos(client.context.patience.attempt());
        return new Poll<String>(client.context.loop, staying)
                .ask(
                        node -> client.status(node, 0, Duration.ZERO, timeout)
                                .thenApply(status -> Release.of(status.getRelease(), status.getChanges())),
                        some -> false,
                        0)
                .thenAccept(poll -> {
                    List<Integer> old = poll.answers.entrySet().stream()
                            .filter(each -> !Release.isAtLeast(each.getValue(), 0, 14))
                            .map(Map.Entry::getKey)
                            .toList();
                    if (!old.isEmpty()) {
                        throw new ClientException(
                                ErrorCode.WRONG_VERSION,
                                Advice.with(NEED + ", but the nodes " + old + " are older", "Install it there first."));
                    }
                    if (!poll.failures.isEmpty()) {
                        throw new ClientException(
                                ErrorCode.NOT_READY,
                                NEED + ", so all must be running" + Survey.listed(poll.failures, client.history()));
                    }
                });
    }
}
