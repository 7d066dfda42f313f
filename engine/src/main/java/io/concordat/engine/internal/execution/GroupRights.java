package io.concordat.engine.internal.execution;

import io.concordat.api.Access;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.RightsTable;
import io.concordat.change.internal.parts.RightsTable.Grant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what client keys may do in one group during one epoch. A command is checked where it is executed, so all
 * replicas agree on the refusal, and a Byzantine primary cannot get a forbidden command past the others.
 */
public final class GroupRights {
    private static final int LONGEST_SHOWN = 200;

    private final RightsTable table;
    private final Set<Bytes> onlyKeys;
    private final int group;

    public GroupRights(EpochStart epoch, int group) {
        this.table = epoch.rights();
        this.onlyKeys = new TreeSet<>(epoch.onlyKeys());
        this.group = group;
    }

    boolean restrictsAnyone() {
        return !table.isEmpty() || !onlyKeys.isEmpty();
    }

    /**
     * Why {@code client} may not have {@code access}; null if it may. The text is part of a reply, and so of the state.
     * The access is asked for only if the key is restricted.
     */
    public @Nullable String refusal(Bytes client, Supplier<Access> access) {
        // Such a key gets no request into the log, but its sessions live on, and would collect events.
        if (!onlyKeys.isEmpty() && !onlyKeys.contains(client)) {
            return "this key has no right in this group";
        }
        List<Grant> grants = table.byKey().get(client);
        if (grants == null) {
            return null;
        }
        Access needed = access.get();
        for (Bytes name : needed.writes()) {
            if (grants.stream().noneMatch(grant -> grant.writes() && covers(grant, name))) {
                return lacking("write", name);
            }
        }
        for (Bytes name : needed.reads()) {
            if (grants.stream().noneMatch(grant -> covers(grant, name))) {
                return lacking("read", name);
            }
        }
        return null;
    }

    /** Whether {@code client} may write anything in the group. */
    boolean writesSomething(Bytes client) {
        List<Grant> grants = table.byKey().get(client);
        return refusal(client, () -> Access.NONE) == null
                && (grants == null
                        || grants.stream().anyMatch(grant -> grant.writes() && covers(grant, grant.prefix())));
    }

    private boolean covers(Grant grant, Bytes name) {
        int length = grant.prefix().length();
        return (grant.group() == group || grant.group() == Grant.EVERY_GROUP)
                && name.length() >= length
                && name.slice(0, length).equals(grant.prefix());
    }

    private static String lacking(String verb, Bytes name) {
        return "this key has no right to " + verb + (name.isEmpty() ? " the whole group" : " '" + shown(name) + "'");
    }

    /** Not decoded: a name need not be UTF-8, and the text must not depend on the JVM. */
    private static String shown(Bytes name) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(name.length(), LONGEST_SHOWN); i++) {
            byte each = name.get(i);
            text.append(
                    each >= ' ' && each <= '~'
                            ? Character.toString(each)
                            : "%" + name.slice(i, 1).toHex());
        }
        return text.toString();
    }
}
