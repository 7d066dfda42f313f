package io.concordat.services;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.error.ErrorCode;
import io.concordat.services.internal.ClusterLink;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Connects a typed client to its service: through an embedded group, or a session with a cluster. */
public interface ServiceLink {
    CompletableFuture<Outcome> submit(Bytes command);

    CompletableFuture<Outcome> query(Bytes query);

    static ServiceLink of(Group group) {
        ServiceLink link = of(group::submit, group::query);
        return group instanceof ClientGroup ours ? new ClusterLink(link, ServiceContext.of(ours.client())) : link;
    }

    static ServiceLink of(
            Function<Bytes, CompletableFuture<Outcome>> submit, Function<Bytes, CompletableFuture<Outcome>> query) {
        return new ServiceLink() {
            @Override
            public CompletableFuture<Outcome> submit(Bytes command) {
                return submit.apply(command);
            }

            @Override
            public CompletableFuture<Outcome> query(Bytes bytes) {
                return query.apply(bytes);
            }
        };
    }

    /** A link to the service that {@link Services} has mounted under {@code name}. */
    default ServiceLink service(String name) {
        Bytes prefix = Services.prefix(name);
        return of(
                command -> Futures.map(submit(Bytes.concat(prefix, command)), ServiceLink::unwrap),
                query -> Futures.map(query(Bytes.concat(prefix, query)), ServiceLink::unwrap));
    }

    /** The reply of the service itself, without the byte that {@link Services} puts before it. */
    private static Outcome unwrap(Outcome outcome) {
        if (!(outcome instanceof Outcome.Reply reply)) {
            return outcome;
        }
        Bytes bytes = reply.bytes();
        int kind = bytes.isEmpty() ? -1 : bytes.get(0);
        if (kind == Services.ANSWERED) {
            return new Outcome.Reply(bytes.slice(1, bytes.length() - 1));
        }
        // A typed machine answers a request that it cannot read with the same byte, and no text.
        String message = kind == Services.NO_SERVICE && bytes.length() > 1
                ? bytes.slice(1, bytes.length() - 1).toUtf8()
                : "the group's state machine mounts no services; they are usually in the group main";
        return new Outcome.Refused(ErrorCode.WRONG_CONFIGURATION.name(), message);
    }
}
