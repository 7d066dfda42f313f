package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a client key gets from the key that it replaces. A key without rights may do everything, so they must pass. */
public final class KeyInheritance {
    /** The one right that a setting grants. */
    public static final String LIMITER_KEYS = "limiter.keys";

    private KeyInheritance() {}

    /** {@code next} in which {@code client} has another key, and may do with it what it could before. */
    public static Configuration rotated(Configuration next, EnrolledClient client, Bytes key) {
        String listed = next.settings().text(LIMITER_KEYS, "");
        String passed = listed.replaceAll("(?i)" + client.key().toHex(), key.toHex());
        return replaced(
                passed.equals(listed) ? next : next.withSetting(LIMITER_KEYS, passed),
                client.key(),
                new EnrolledClient(client.name(), key, client.admin()));
    }

    /** {@code next} with {@code heir} enrolled instead of the key {@code old}, and with its restriction. */
    public static Configuration replaced(Configuration next, Bytes old, EnrolledClient heir) {
        List<EnrolledClient> clients = new ArrayList<>(next.clients());
        clients.removeIf(client -> client.key().equals(old));
        clients.add(heir);
        return restricted(next.withClients(clients), heir.key(), next.rights(old));
    }

    static Configuration restricted(Configuration next, Bytes heir, Optional<List<Right>> rights) {
        return rights.isPresent() && next.rights(heir).isEmpty() ? next.withRights(heir, rights.get()) : next;
    }
}
