package io.concordat.cli.inspect;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.GroupDefinition;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.internal.ExpiringAdd;
import io.concordat.services.internal.legacy.FirstRevisionCommands;
import io.concordat.services.limiter.LimiterMessages;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.HitsReply;
import io.concordat.services.lock.LockMessages;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands and replies of a group as values for JSON. What cannot be decoded is text or hex. */
public record ShownMessages(List<String> services) {
    static final List<String> BUILT_IN = List.of("counter", "lock", "limiter", "etcd");

    private static final int ANY = ShownBytes.MAX_BYTES;

    /** A program may mount services itself. The version of its machine then names them, as in "counter 2, lock 2". */
    static ShownMessages of(GroupDefinition group) {
        return new ShownMessages(
                group.services().isEmpty()
                        ? BUILT_IN.stream()
                                .filter(name -> (", " + group.versions().get(0)).contains(", " + name + " "))
                                .toList()
                        : group.services());
    }

    /** The service whose prefix a command or a key has; null for none. */
    @Nullable
    String serviceOf(Bytes marked) {
        Bytes prefix = services.isEmpty() ? null : Services.prefixOf(marked);
        String name = prefix == null ? null : ShownBytes.after(prefix, 1).toUtf8();
        return name != null && services.contains(name) ? name : null;
    }

    public Object command(Bytes command) {
        try {
            if (OutboxRequest.isMarked(command)
                    && OutboxRequest.decode(command) instanceof OutboxRequest.Acknowledge by) {
                return Map.of("relay", by.name() + ", through " + by.through());
            }
        } catch (MalformedException e) {
            return ShownBytes.hex(command);
        }
        String service = serviceOf(command);
        if (service == null || command.length() > ShownBytes.MAX_BYTES) {
            return ShownBytes.value(command);
        }
        Bytes own = Services.rest(command, Services.prefix(service));
        try {
            return Map.of(
                    service,
                    switch (service) {
                        case "counter" ->
                            ShownFields.named(
                                    ExpiringAdd.is(own)
                                            ? ExpiringAdd.decode(own, ANY)
                                            : CounterMessages.decode(own, ANY));
                        // A command in the present format ignores the padding.
                        case "lock" ->
                            ShownFields.named(LockMessages.decode(
                                    FirstRevisionCommands.padded(own),
                                    LockMessages.LockLimits.DEFAULTS.withNameBytes(ANY)));
                        case "limiter" ->
                            ShownFields.named(
                                    Hits.is(own) ? Hits.decode(own) : LimiterMessages.LimiterRequest.decode(own, ANY));
                        case "etcd" -> etcd(Protobuf.decode(StoreCommand.parser(), own));
                        default -> ShownBytes.value(own);
                    });
        } catch (MalformedException e) {
            return Map.of(service, ShownBytes.hex(own));
        }
    }

    private static Object etcd(StoreCommand command) throws MalformedException {
        Map<String, Object> fields = ShownFields.fields(command);
        fields.replace("sender", ShownFields.of(Protobuf.decode(Sender.parser(), Protobuf.bytes(command.getSender()))));
        fields.replace(
                "account_change",
                ShownFields.of(Protobuf.decode(AccountChange.parser(), Protobuf.bytes(command.getAccountChange()))));
        return fields;
    }

    /** Services and typed machines put a zero byte before a reply. */
    static boolean isAnswer(Bytes reply) {
        return !reply.isEmpty() && reply.get(0) == 0;
    }

    public Object reply(Bytes command, Bytes reply) {
        if (!isAnswer(reply)) {
            return ShownBytes.textOrHex(reply);
        }
        String service = serviceOf(command);
        Bytes own = ShownBytes.after(reply, 1);
        if (service == null) {
            Object typed = ShownBytes.record(command) == null ? null : ShownBytes.record(own);
            return typed == null ? ShownBytes.hex(reply) : typed;
        }
        Bytes request = Services.rest(command, Services.prefix(service));
        try {
            return switch (service) {
                case "counter" -> ShownFields.of(CounterMessages.decodeReply(own));
                case "lock" -> ShownFields.named(LockMessages.decodeReply(own));
                case "limiter" ->
                    ShownFields.named(
                            Hits.is(request)
                                    ? HitsReply.of(new Outcome.Reply(own))
                                    : LimiterMessages.LimiterReply.decode(own));
                case "etcd" -> ShownFields.of(Protobuf.decode(StoreReply.parser(), own));
                default -> new ShownMessages(List.of()).reply(request, own);
            };
        } catch (MalformedException | OutcomeException e) {
            return ShownBytes.hex(own);
        }
    }
}
