package io.concordat.services.internal;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.services.ServiceLink;
import java.util.concurrent.CompletableFuture;

/** A link whose cluster client is known, and with it the limits of the cluster and the moment of closing. */
public record ClusterLink(ServiceLink link, ServiceContext context) implements ServiceLink {
    @Override
    public CompletableFuture<Outcome> submit(Bytes command) {
        return link.submit(command);
    }

    @Override
    public CompletableFuture<Outcome> query(Bytes query) {
        return link.query(query);
    }

    @Override
    public ServiceLink service(String name) {
        return new ClusterLink(link.service(name), context);
    }
}
