package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.memory.internal.ClusterMemory;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.memory.internal.legacy.RoomSearch;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** An edit that adds groups, together with the limits that make them fit the heap. Thread-safe. */
public final class GroupCreation implements BiFunction<Configuration, Survey, Configuration> {
    private final BiFunction<Configuration, Survey, Configuration> add;
    private final RoomSearch search = new RoomSearch();
    private volatile boolean searches;

    public GroupCreation(BiFunction<Configuration, Survey, Configuration> add) {
        this.add = add;
    }

    @Override
    public Configuration apply(Configuration next, Survey survey) {
        Configuration added = add.apply(next, survey);
        ClusterMemory memory = survey.memory();
        searches = memory.hasOldVoter();
        return added.withSettings(
                searches
                        ? search.limited(next, added)
                        : MemoryPlan.ofCreation(next, added, memory).settings());
    }

    /** The failure to report, or null if members of an old release may accept another limit. */
    public @Nullable Throwable finalFailure(Throwable failure) {
        if (!(searches
                && Futures.cause(failure) instanceof ClientException refused
                && refused.code() == ErrorCode.USAGE)) {
            return failure;
        }
        String reason = RequestFailures.reason(refused);
        if (search.continuesAfter(reason)) {
            return null;
        }
        return reason.equals(search.obstacle()) ? failure : new ClientException(ErrorCode.USAGE, search.obstacle());
    }
}
