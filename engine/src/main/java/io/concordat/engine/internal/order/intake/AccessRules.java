package io.concordat.engine.internal.order.intake;

import io.concordat.api.Condition;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.health.Conditions;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.order.peers.EnrolledKeys;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol.Role;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import org.jspecify.annotations.Nullable;

/** Which requests a replica takes, judged by their headers, the keys of its epoch and its role. Thread-safe. */
public final class AccessRules {
    private final GroupContext group;
    private final EnrolledKeys keys;
    private final Conditions conditions;
    private final Limits limits;
    private final boolean votes;
    private final boolean everyMember;
    private final boolean tls;
    /**
     * A connection outlives an epoch, and an epoch has no rights for a key that it does not enrol. So each request is
     * checked: otherwise a restricted key would be unrestricted just before its enrolment and after its revocation.
     */
    private final boolean provesKeys;

    public AccessRules(HostSetup setup, GroupContext group, EnrolledKeys keys, Conditions conditions) {
        this.group = group;
        this.keys = keys;
        this.conditions = conditions;
        this.limits = setup.limits();
        this.votes = setup.genesis().contains(setup.self());
        this.everyMember = setup.protocol().replies().everyMember();
        this.tls = setup.facts().tls();
        this.provesKeys = setup.signing() || tls;
    }

    /**
     * A client may still use the higher limits of an earlier epoch. A refusal tells it of the new epoch, while a closed
     * connection would end its other sessions too.
     */
    public Bundle decode(Frame bundle) throws MalformedException {
        return Bundle.decode(bundle.joinedPayload(), group.epoch() > 0 ? EpochRecords.ANY_SIZE : limits);
    }

    /** Null if the bundle passes. */
    public ClientFrames.@Nullable Refusal refusal(ClientConnection client, Bundle bundle, Effect.RoleChanged now) {
        if (!votes || (!now.role().leads() && !everyMember)) {
            return notLeader(now);
        }
        if (!bundle.cluster().equals(group.cluster()) || bundle.group() != group.group()) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_CLUSTER, "signed for another cluster or group");
        }
        if (!bundle.clientKey().equals(client.clientKey())) {
            return new ClientFrames.Refusal(
                    ErrorCode.WRONG_IDENTITY, "the bundle is signed with a different key than this connection uses");
        }
        boolean allowed = bundle.kind() != Bundle.Kind.END || client.admin() || keys.isInvitedTo(bundle);
        if (!allowed || (provesKeys && !keys.maySend(bundle))) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, notEnrolled(" for this kind of request"));
        }
        if (bundle.payload().length() > limits.bundleBytes() || bundle.count() > limits.bundleCommands()) {
            return new ClientFrames.Refusal(
                    ErrorCode.MALFORMED, "the bundle exceeds limits.bundle-bytes or limits.bundle-commands");
        }
        return null;
    }

    /** Null if the query passes. */
    public ClientFrames.@Nullable Refusal refusal(
            ClientConnection client, ClientWire.Query query, Effect.RoleChanged now) {
        if (!answers(query, now)) {
            return notLeader(now);
        }
        if (keys.isToken(client.clientKey())) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, "the key is only for joining");
        }
        if (provesKeys && !keys.isClient(client.clientKey())) {
            return new ClientFrames.Refusal(ErrorCode.WRONG_IDENTITY, notEnrolled(""));
        }
        return null;
    }

    /** Whether any state at the position of {@code query} or later may answer it. */
    public boolean allowsStaleAnswer(ClientWire.Query query) {
        return query.getStale() && !votes;
    }

    /**
     * Where every member replies, one answer may be stale, so the client must compare those of a quorum. A query has no
     * signature, and only TLS proves who asks and who answers. A client that names a learner has chosen to trust it.
     */
    private boolean answers(ClientWire.Query query, Effect.RoleChanged now) {
        if (!votes) {
            // The voters answer sooner than a learner that is not ready.
            boolean current = !conditions.holds(Condition.BEHIND) && !conditions.holds(Condition.NO_QUORUM);
            boolean sound = !conditions.holds(Condition.REMOVED) && !conditions.holds(Condition.STATES_DIFFER);
            return query.getAnywhere() && sound && (current || query.getStale());
        }
        if (everyMember) {
            return query.getQuorum() && tls;
        }
        return now.role().leads() || (query.getAnywhere() && now.role() == Role.FOLLOWER && now.leader() != 0);
    }

    private static ClientFrames.Refusal notLeader(Effect.RoleChanged now) {
        return new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", now.leader(), true);
    }

    /** A charter names only the keys with a right in its group. */
    private String notEnrolled(String purpose) {
        return "the key is not enrolled" + purpose + (group.group() == 0 ? "" : ", or has no right in this group");
    }
}
