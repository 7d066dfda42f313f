package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.client.internal.survey.Survey;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Puts an empty change before a first change that moves a member. A node takes an address of its file that no epoch has
 * certified for a local one, and would keep it. The members are asked about the move before that, because a refused
 * command must leave the cluster in epoch 0. Other changes pass through. Confined to the client's loop.
 */
public final class FirstMove implements RunningChange.Edit {
    private final BiFunction<Configuration, Survey, Configuration> edit;
    private boolean deferred;
    private boolean accepted;

    public FirstMove(BiFunction<Configuration, Survey, Configuration> edit) {
        this.edit = edit;
    }

    @Override
    public @Nullable Configuration apply(Configuration next, Survey survey) {
        Configuration edited = edit.apply(next, survey);
        deferred = next.epoch() == 1
                && next.roster().members().stream().anyMatch(member -> moves(next, edited, member.node()));
        return deferred && accepted ? next : edited.equals(next) ? null : edited;
    }

    @Override
    public boolean confirm() {
        if (deferred && !accepted) {
            accepted = true;
            return false;
        }
        return true;
    }

    /** Whether only the empty change was made, and the edit is still to come. */
    public boolean isDeferred() {
        return deferred;
    }

    static boolean moves(Configuration from, Configuration to, int node) {
        return from.roster()
                .member(node)
                .flatMap(old -> to.roster()
                        .member(node)
                        .filter(later -> !later.equals(later.at(old.host(), old.peerPort(), old.clientPort()))))
                .isPresent();
    }
}
