package io.concordat.error;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import java.util.Locale;
import java.util.Optional;

/** All errors: a stable code, whether the command may have been executed, whether to retry, and the exit status. */
public enum ErrorCode {
    USAGE(Outcome.REFUSED, false, 2, "The command line is wrong.", "See --help."),
    INTERNAL(
            Outcome.UNKNOWN,
            false,
            1,
            "The state machine could not answer a query, or there was an unexpected error.",
            "The log of the node names the cause. Please report the error, unless its cause is in your"
                    + " state machine."),
    NOT_LEADER(
            Outcome.REFUSED,
            true,
            3,
            "This replica is not the leader.",
            "The client goes to the leader automatically."),
    NO_QUORUM(
            Outcome.REFUSED,
            true,
            3,
            "No leader with a quorum was reached; nothing was executed.",
            "Check `concordat status`; start the nodes that are down."),
    TIMEOUT(
            Outcome.UNKNOWN,
            true,
            4,
            "No answer came in time; the command may or may not have been executed.",
            "Read the state. Submit the command again only if a second execution does no harm."),
    LEADERSHIP_LOST(
            Outcome.UNKNOWN,
            true,
            4,
            "The leader changed while the command was in flight.",
            "The client retries automatically."),
    BUSY(
            Outcome.REFUSED,
            true,
            3,
            "The group is overloaded, or a limit of the node is reached; the request was rejected.",
            "Send less, try again later, or let submitAll wait for room; see the settings limits.*."),
    NO_SPACE(
            Outcome.REFUSED,
            true,
            3,
            "The node's disk is nearly full.",
            "Reads still work. Enlarge the volume, or delete files on it outside the node's data/; then the node"
                    + " continues by itself, and `concordat snapshot save --all` can free its old log."),
    NO_DATE(
            Outcome.REFUSED,
            false,
            3,
            "The command needs the date, but the voters' clocks agree on none; it changed nothing.",
            "Try again later. Correct the clocks, and start the voters that are down."),
    NO_SUCH_NODE(
            Outcome.REFUSED, false, 2, "The group has no such member.", "`concordat member ls` lists the members."),
    TRANSFER_FAILED(
            Outcome.REFUSED,
            false,
            1,
            "Leadership was not transferred in time. The old leader continues, or another member was elected.",
            "See `concordat status`: the node must run, have no state loss, and be up to date. Then try again."),
    SNAPSHOT_REFUSED(Outcome.REFUSED, false, 1, "No snapshot was taken.", "The message says why."),
    FAILED(
            Outcome.REFUSED,
            false,
            1,
            "The state machine threw an exception; the command changed nothing.",
            "Look for the index that the message names in the log of a node: it shows the exception."),
    STATE_FULL(
            Outcome.REFUSED,
            false,
            5,
            "The group's state has reached its limit, in total or for this client.",
            "Delete what is not needed; see limits.state-bytes and limits.state-bytes-per-client."),
    CAS_MISMATCH(
            Outcome.REFUSED,
            false,
            5,
            "The current value differs from the expected one.",
            "Read the value and try again."),
    COUNTER_OVERFLOW(
            Outcome.REFUSED,
            false,
            5,
            "The sum is outside the given bounds or the 64-bit range.",
            "Use a smaller step, or set the counter."),
    LOCK_BUSY(
            Outcome.REFUSED,
            false,
            5,
            "Another owner holds the lock.",
            "Wait longer, or see who holds it with `lock info`."),
    QUEUE_SHARE(
            Outcome.REFUSED,
            false,
            5,
            "This client has too many queued lock requests.",
            "Wait for fewer locks at a time."),
    NOT_HELD(
            Outcome.REFUSED,
            false,
            5,
            "The owner does not hold the lock, or not under this fence.",
            "Its lease may have run out: see `lock info`."),
    LOCK_MISMATCH(
            Outcome.REFUSED,
            false,
            5,
            "The mode does not fit: a semaphore has one size, and an owner cannot take more than it holds.",
            "See `lock info`, or release the lock first."),
    LOCK_LOST(
            Outcome.REFUSED,
            false,
            6,
            "The lock was lost while it was needed.",
            "The program that ran under the lock was stopped. Let the protected resource refuse the old fence."),
    DEADLOCK(Outcome.REFUSED, false, 5, "Waiting would cause a deadlock.", "Release what you hold, then try again."),
    LIMIT_REACHED(Outcome.REFUSED, false, 5, "The limiter is exhausted.", "Retry after the time given."),
    NO_LIMIT(
            Outcome.REFUSED,
            false,
            2,
            "No limit is stored for this name.",
            "Give --rate and --per, or store one with `limit set`."),
    WRONG_CLUSTER(
            Outcome.REFUSED,
            false,
            8,
            "A node, directory or file belongs to another cluster.",
            "Check --cluster, the addresses in cluster.toml, or the path that the message names."),
    WRONG_IDENTITY(
            Outcome.REFUSED,
            false,
            8,
            "The key is not enrolled, does not have this role, or lacks the necessary right. A join token"
                    + " works once, and expires.",
            "Check the key file, and `concordat client ls`."),
    WRONG_CONFIGURATION(
            Outcome.REFUSED,
            false,
            8,
            "The configurations of two nodes differ, a node cannot run a change, or another change came first.",
            "The message names the cause. All nodes need the same cluster.toml; `concordat config set`"
                    + " changes a running cluster."),
    WRONG_VERSION(
            Outcome.REFUSED,
            false,
            8,
            "A required release, engine revision or version of a service is missing or not active.",
            "Install the release that the message names. `concordat upgrade` activates what all voters have."),
    DIRECTORY_IN_USE(Outcome.REFUSED, false, 1, "Another process is using the node's directory.", "Stop it first."),
    STORAGE_FAILED(
            Outcome.UNKNOWN,
            false,
            1,
            "The disk failed or is corrupt; the replica has stopped.",
            "Check the disk, and the file that the message names."),
    NUMBER_REUSED(
            Outcome.REFUSED,
            false,
            1,
            "A different command was sent under this number before.",
            "The client is faulty: please report it."),
    REPLY_DROPPED(
            Outcome.UNKNOWN,
            false,
            1,
            "The request was executed, but its reply is too large to send or is no longer stored.",
            "Do not repeat a command. If the reply is too large, return less or raise limits.peer-frame-bytes."),
    GAP(Outcome.REFUSED, true, 1, "Earlier commands of the session are missing.", "The client sends them again."),
    SESSION_UNKNOWN(Outcome.REFUSED, false, 1, "The session was never opened, or has ended.", "Open a new session."),
    SESSION_STALE(
            Outcome.REFUSED,
            true,
            1,
            "The request to open a session names a log index that is too old.",
            "The client opens a session with a newer index."),
    SESSION_LIMIT(
            Outcome.REFUSED,
            true,
            3,
            "The group has reached its limit of sessions.",
            "Close some sessions; see limits.sessions and limits.sessions-per-client."),
    MALFORMED(
            Outcome.REFUSED,
            false,
            1,
            "The request is not valid.",
            "See the message; limits.name-bytes limits the size of names, and limits.bundle-bytes that of"
                    + " commands."),
    BAD_SIGNATURE(Outcome.REFUSED, false, 8, "The signature does not match the key.", "Check the key file."),
    CONNECTION_LOST(Outcome.UNKNOWN, true, 4, "The connection broke.", "The client retries automatically."),
    VERIFICATION_FAILED(
            Outcome.REFUSED,
            false,
            7,
            "The check has failed: a rule is violated, data is damaged, or writes are lost.",
            "Change nothing, and look at what the message names."),
    NO_RECEIPT(
            Outcome.UNKNOWN,
            false,
            1,
            "The command was executed, but too few members gave a receipt for it.",
            "Do not repeat the command. Members may be down: see `concordat status`."),
    NOT_READY(
            Outcome.REFUSED,
            true,
            1,
            "A node or group did not become ready in time, either to serve requests or for a change.",
            "See `concordat member ls`, and the node's log: `concordat cluster logs`."),
    APPROVALS_NEEDED(
            Outcome.UNKNOWN,
            false,
            9,
            "The approval is recorded, and the change waits for further administrators.",
            "They read `concordat change ls`, and run `concordat change approve`.");

    /** Whether the command was refused or may have been executed. */
    public enum Outcome {
        REFUSED,
        UNKNOWN
    }

    private static final int MAX_NAME_BYTES = 64;

    private final Outcome outcome;
    private final boolean retryable;
    private final int exit;
    private final String meaning;
    private final String next;

    ErrorCode(Outcome outcome, boolean retryable, int exit, String meaning, String next) {
        this.outcome = outcome;
        this.retryable = retryable;
        this.exit = exit;
        this.meaning = meaning;
        this.next = next;
    }

    public static Optional<ErrorCode> of(String name) {
        String wanted = name.toUpperCase(Locale.ROOT);
        for (ErrorCode code : values()) {
            if (code.name().equals(wanted)) {
                return Optional.of(code);
            }
        }
        return Optional.empty();
    }

    /** Reads the name of a code from the end of a message. */
    public static ErrorCode last(ByteReader in) throws MalformedException {
        if (in.remaining() > MAX_NAME_BYTES) {
            throw new MalformedException("an error code of " + in.remaining() + " bytes");
        }
        String name = in.raw(in.remaining()).toUtf8();
        return of(name).orElseThrow(() -> new MalformedException("unknown code " + name));
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Whether the client retries by itself until the deadline. */
    public boolean retryable() {
        return retryable;
    }

    public int exit() {
        return exit;
    }

    public String meaning() {
        return meaning;
    }

    /** What helps in general. If the code has several causes, the message of an error says what helps there. */
    public String next() {
        return next;
    }
}
