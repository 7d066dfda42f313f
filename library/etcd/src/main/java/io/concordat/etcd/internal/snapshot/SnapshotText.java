package io.concordat.etcd.internal.snapshot;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.answer.JsonForm;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.History;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import java.util.List;

/**
 * The snapshot of this port. It is text: a line for each lease, present key, role and user, with a kind and a message
 * in JSON. The lines of leases and keys are also calls of the gateway that create them. Empty lines fill the text up to
 * a multiple of 512 bytes, and its SHA-256 follows, because that is what {@code etcdctl snapshot save} accepts.
 */
public final class SnapshotText {
    public static final int ALIGNMENT = 512;

    /** A LeaseGrantRequest. */
    static final String LEASE = "lease/grant";
    /** A KeyValue. Release 0.3 wrote it without revisions and version. */
    static final String KEY = "kv/put";
    /** A StoredRole. */
    static final String ROLE = "stored/role";
    /** A StoredUser. */
    static final String USER = "stored/user";

    static final String AUTHENTICATION = "stored/authentication";

    private SnapshotText() {}

    /** Without the empty lines and the hash. */
    public static Piece of(StoreView view) {
        History history = view.history();
        Accounts accounts = view.accounts();
        return Piece.all(
                new Piece.Sequence(() -> view.leasesById()
                        .map(lease -> line(
                                LEASE,
                                LeaseGrantRequest.newBuilder()
                                        .setID(lease.id())
                                        .setTTL(lease.seconds())
                                        .build()))),
                new Piece.Sequence(() -> history.places(KeyRange.ALL, Place.after(view.revision()))
                        .map(place -> line(KEY, history.existing(place).keyValue()))),
                new Piece.Sequence(() -> accounts.storedRoles().map(role -> line(ROLE, role))),
                new Piece.Sequence(() -> accounts.storedUsers().map(user -> line(USER, user))),
                new Piece.Sequence(() -> Cursor.of(
                        accounts.enabled() ? List.of(line(AUTHENTICATION, Empty.getDefaultInstance())) : List.of())));
    }

    private static Piece line(String kind, Message content) {
        return Piece.all(Piece.text(kind + " "), JsonForm.of(Answer.of(content)), Piece.text("\n"));
    }
}
