package io.concordat.etcd.internal.calls;

import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.ServiceFront;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.etcd.internal.legacy.CrcOfKeys;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.StoredEvent;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Maintenance.AlarmMember;
import io.concordat.etcd.internal.wire.Maintenance.AlarmRequest;
import io.concordat.etcd.internal.wire.Maintenance.AlarmResponse;
import io.concordat.etcd.internal.wire.Maintenance.AlarmType;
import io.concordat.etcd.internal.wire.Maintenance.HashRequest;
import io.concordat.etcd.internal.wire.Maintenance.HashResponse;
import io.concordat.etcd.internal.wire.Maintenance.MemberListResponse;
import io.concordat.etcd.internal.wire.Maintenance.MoveLeaderRequest;
import io.concordat.etcd.internal.wire.Maintenance.StatusResponse;
import io.concordat.etcd.internal.wire.Store.AlarmChange;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.zip.Checksum;

/** Status, members, alarms and hashes. */
public final class MaintenanceCalls {
    /** The version of etcd whose behaviour this endpoint has. Clients choose features by it; kubeadm wants 3.5.24. */
    public static final String VERSION = "3.5.33";

    /** Clients take a size of 0 for an error. */
    private static final long EMPTY_BYTES = 4_096;

    /** Programs take 0 for no hash. This is etcd's value for a store without keys. */
    private static final int EMPTY_HASH = 1_084_519_789;

    private final StoreLink store;
    private final Backend backend;
    private final Executor scans;

    MaintenanceCalls(StoreLink store, Backend backend, Executor scans) {
        this.store = store;
        this.backend = backend;
        this.scans = scans;
    }

    CompletableFuture<StatusResponse> status() {
        return store.local().thenApply(view -> {
            GroupStatus status =
                    backend.context().node().status(backend.context().group());
            ResponseHeader header = store.header(view.revision());
            StoreView.Figures figures = view.figures();
            StatusResponse.Builder response = StatusResponse.newBuilder()
                    .setHeader(header)
                    .setVersion(VERSION)
                    .setLeader(status.leader())
                    .setIsLearner(
                            !backend.context().votes(backend.context().node().id()))
                    .setRaftTerm(header.getRaftTerm())
                    .setRaftIndex(Math.max(status.commitIndex(), view.index()))
                    .setRaftAppliedIndex(view.index())
                    .setDbSize(EMPTY_BYTES + figures.bytes())
                    .setDbSizeInUse(EMPTY_BYTES + figures.bytes());
            if (status.leader() == 0) {
                response.addErrors(EtcdError.NO_LEADER.text());
            }
            if (store.isFull(view)) {
                response.addErrors("memberID:" + header.getMemberId() + " alarm:NOSPACE");
            }
            return response.build();
        });
    }

    CompletableFuture<MemberListResponse> members() {
        return store.local().thenApply(view -> MemberListResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .addAllMembers(backend.members().get())
                .build());
    }

    /** The store has one alarm for all members. The response names it if it sounds, or was just raised or cleared. */
    CompletableFuture<AlarmResponse> alarm(Caller caller, AlarmRequest request) {
        boolean noSpace = request.getAlarm() == AlarmType.NOSPACE;
        return store.linearizable().thenCompose(view -> switch (request.getAction()) {
            case GET -> alarms(view, store.isFull(view) && (noSpace || request.getAlarm() == AlarmType.NONE));
            case ACTIVATE -> request.getAlarm() == AlarmType.NONE ? alarms(view, false) : raise(caller, noSpace, view);
            case DEACTIVATE -> noSpace ? clear(caller, view) : alarms(view, false);
            case UNRECOGNIZED -> throw EtcdError.MALFORMED.exception();
        });
    }

    private CompletableFuture<AlarmResponse> raise(Caller caller, boolean noSpace, StoreView view) {
        if (!noSpace) {
            throw new EtcdException(EtcdException.UNIMPLEMENTED, "concordat: only NOSPACE can be raised by hand");
        }
        return Stages.recover(
                        caller.write(StoreCommand.newBuilder().setAlarm(AlarmChange.RAISE_ALARM)),
                        EtcdError.MALFORMED,
                        () -> CompletableFuture.failedFuture(new EtcdException(
                                EtcdException.UNIMPLEMENTED, "concordat: an alarm by hand needs `concordat upgrade`")))
                .thenCompose(reply -> alarms(view, true));
    }

    private CompletableFuture<AlarmResponse> clear(Caller caller, StoreView view) {
        boolean sounded = store.isFull(view);
        store.refusals.forget();
        return view.figures().wantedBytes() == 0
                ? alarms(view, sounded)
                : caller.write(StoreCommand.newBuilder().setAlarm(AlarmChange.CLEAR_ALARM))
                        .thenCompose(reply -> alarms(view, sounded));
    }

    private CompletableFuture<AlarmResponse> alarms(StoreView view, boolean noSpace) {
        ResponseHeader header = store.header(view.revision());
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(header);
        if (noSpace) {
            response.addAlarms(
                    AlarmMember.newBuilder().setMemberID(header.getMemberId()).setAlarm(AlarmType.NOSPACE));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    /** There is no file to defragment. */
    CompletableFuture<Done> defragment() {
        return store.local().thenApply(view -> store.done(view.revision()));
    }

    /** Covers what clients can read up to the revision, so it does not depend on how far the clearing has got. */
    CompletableFuture<HashResponse> hash(HashRequest request) {
        return store.local()
                .thenApplyAsync(
                        view -> {
                            view.checkRevision(request.getRevision());
                            long last = request.getRevision() > 0 ? request.getRevision() : view.revision();
                            long first = Math.max(1, view.figures().compacted());
                            Checksum sum = CrcOfKeys.orPresent(
                                    backend.context().node().configuration().revision(), new KeysHash());
                            Consumer<StoredEvent> add =
                                    event -> sum.update(event.keyValue().toByteArray());
                            view.history().scan(KeyRange.ALL, Place.after(first), event -> {
                                add.accept(event);
                                return true;
                            });
                            view.history().replay(Place.after(first), last).forEach(each -> add.accept(each.event()));
                            int hash = (int) sum.getValue();
                            return HashResponse.newBuilder()
                                    .setHeader(store.header(view.revision()))
                                    .setHash(hash == 0 ? EMPTY_HASH : hash)
                                    .setCompactRevision(view.figures().compacted())
                                    .setHashRevision(last)
                                    .build();
                        },
                        scans);
    }

    /** As in etcd, the client must ask the leader. */
    CompletableFuture<Done> moveLeader(MoveLeaderRequest request) {
        ServiceFront.Context context = backend.context();
        long target = request.getTargetID();
        if (ProtocolTraits.of(context.protocol()).isByzantine()) {
            throw new EtcdException(EtcdException.UNIMPLEMENTED, "concordat: PBFT's primary cannot be chosen");
        } else if (backend.members().get().stream()
                .noneMatch(member -> member.getID() == target && !member.getIsLearner())) {
            throw EtcdError.BAD_TRANSFEREE.exception();
        }
        return store.local().thenCompose(view -> {
            Node node = context.node();
            if (node.status(context.group()).leader() != node.id()) {
                throw EtcdError.NOT_LEADER.exception();
            }
            return node.transferLeadership(context.group(), (int) target).thenApply(after -> {
                if (after.leader() != target) {
                    throw EtcdError.TIMED_OUT.exception();
                }
                return store.done(view.revision());
            });
        });
    }
}
