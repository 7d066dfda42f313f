package io.concordat.change.internal.parts;

/**
 * The revisions of the engine's rules that an epoch can have. A log may be of any age, so each stays executable: a
 * change after which one log gives other results or hashes belongs to a new revision. The rules that it replaces move
 * to a package called {@code legacy}.
 */
public final class Revisions {
    /** The revision of a cluster whose files name none. */
    public static final int OLDEST = 2;

    /** New clusters begin with it, and {@code upgrade} leads to it. */
    public static final int NEWEST = 11;

    // The first revision with each rule. A released number never changes. Where a whole set of rules belongs to one
    // revision, its class in a legacy package is named after that revision instead.

    /** One command can add to a counter and set its expiry. */
    public static final int COUNTER_WINDOWS = 3;
    /** Each rate limit of a name has its own bucket. */
    public static final int BUCKET_PER_LIMIT = 3;
    /** Client keys can have rights. */
    public static final int RIGHTS = 4;
    /** A command can waive the state limits. */
    public static final int LIMIT_WAIVERS = 4;
    /** The etcd service has users and roles. */
    public static final int ETCD_USERS = 4;
    /** The limiter counts the costs and refunds of Envoy. */
    public static final int ENVOY_COSTS = 4;
    /** Groups have types and floors, and can be removed. */
    public static final int GROUP_TYPES = 5;
    /** Leaders spread over the members and follow priorities. */
    public static final int LEADER_PRIORITIES = 5;
    /** PBFT primaries can take turns. */
    public static final int ROTATION = 5;
    /** An etcd token needs the key of a present member. */
    public static final int SEALED_ETCD_TOKENS = 5;
    /** The hash of the etcd keys is no longer a CRC. */
    public static final int ETCD_KEY_HASH = 5;
    /** Irregular encodings of records are refused. */
    public static final int REGULAR_RECORDS = 5;
    /** A group skips the changes that do not concern it. */
    public static final int CHARTERS = 6;
    /** The programs of members may fill their own groups, and a creation can leave the limits of other groups alone. */
    public static final int STATE_OWNERS = 6;
    /** A small entry is charged 65 further bytes instead of 160. */
    public static final int SMALL_ENTRY_CHARGE = 6;
    /** A large state gets snapshots during an import. */
    public static final int IMPORT_SNAPSHOTS = 6;
    /** A change can need several administrators. */
    public static final int APPROVALS = 7;
    /** A client's name is an identity, which a state machine sees. */
    public static final int CALLER_NAMES = 7;
    /** A slow primary is replaced, and groups can be exempt from rotation. */
    public static final int SLOW_PRIMARIES = 7;
    /** Listeners, which compare the bytes of several members, get a command as executed, not as sent. */
    public static final int CHANGES_AS_EXECUTED = 7;
    /** A start compares its replay with the confirmed state. */
    public static final int CHECKED_REPLAY = 7;
    /** An exception on a keyed store fails only its command. */
    public static final int STORE_UNDO = 7;
    /** A cluster can bound its unexecuted commands. */
    public static final int UNEXECUTED_BOUND = 8;
    /** A text as the bound of encoded keys fails the call. */
    public static final int TYPED_BOUNDS = 8;
    /** A primary may open 16 slots. Before, stored votes imply decisions by a limit of four. */
    public static final int SIXTEEN_SLOTS = 8;
    /** Other threads freeze a store as it was before the batch. */
    public static final int SETTLED_VIEWS = 8;
    /** A text as the bound of encoded keys only causes a warning, as before {@link #TYPED_BOUNDS}. */
    public static final int TOLERATED_TEXT_BOUNDS = 9;
    /** The helper threads of a command freeze a store with its writes. Readers keep {@link #SETTLED_VIEWS}. */
    public static final int HELPER_VIEWS = 9;
    /** A machine that was written for the heap can run on a store. */
    public static final int ON_DISK = 9;
    /** The date is the median of the voters' clocks, and no machine runs in a batch without a date. */
    public static final int CLUSTER_CLOCK = 10;
    /** A request fails where the machine is about to get a wrong result from its state, as with a text bound. */
    public static final int REFUSED_MISUSE = 10;
    /** A request is malformed if the machine would skip a value of it, or if it has a float for a big number. */
    public static final int WHOLE_REQUESTS = 10;
    /** Kotlin's default values, and its {@code @Since} on a component, take effect. */
    public static final int KOTLIN_RECORDS = 10;
    /** The state copies the arrays that a machine puts into it. */
    public static final int COPIED_ARRAYS = 10;
    /** An idle group with a timer records its time at least once a minute. */
    public static final int TIME_EACH_MINUTE = 10;
    /** A configuration lists the keys that have ended, and none of them is enrolled again. */
    public static final int ENDED_KEYS = 11;
    /** A restricted key needs a right of its own to store, remove or supply a rate limit, and for a refund. */
    public static final int RIGHT_TO_LIMITS = 11;
    /** A Kotlin component that cannot be null gets its default value even if the constructor is private. */
    public static final int KOTLIN_NULLABILITY = 11;
    /** A {@code Zone} refuses a date for which it lacks the rules. */
    public static final int KNOWN_ZONE_RULES = 11;
    /** A batch has no date unless the voters' clocks give one. Calls that need the date are then refused, or wait. */
    public static final int DATE_OR_REFUSAL = 11;
    /** The engine acknowledges and discards the messages of outboxes, and notes which history has numbered them. */
    public static final int ENGINE_OUTBOXES = 11;
    /** A write changes a row with all its entries or nothing, also in {@code open}. A key function reads no state. */
    public static final int EXACT_INDEXES = 11;
    /** A text with half of a surrogate pair is refused, instead of being stored with a question mark. */
    public static final int WHOLE_TEXTS = 11;
    /** Crossed bounds and foreign cursors are refused, and a page ends at the size of an answer. */
    public static final int CHECKED_SELECTIONS = 11;
    /** All timers and indexes of a group share one budget for each batch, and take turns. */
    public static final int SHARED_BUDGET = 11;
    /** Maps, timers and outboxes use their codecs as of the machine's version. */
    public static final int VERSIONED_PARTS = 11;
    /** A write from another thread, or from a parallel stream, fails the call. */
    public static final int ONE_WRITING_THREAD = 11;
    /** A machine cannot begin with state in its fields, or with request ids that it could repeat. */
    public static final int DECLARED_STATE = 11;
    /** A new version is prepared on the stored data, and its indexes are complete before anything reads them. */
    public static final int PREPARED_UPGRADES = 11;
    /** PBFT decides a slot by the pledges of all voters, and a view change skips the executed slots. */
    public static final int FAST_PATH = 11;
    /** The engine recognizes the attempts of waiting calls, and undoes a command whose reply is empty. */
    public static final int WAITING_CALLS = 11;

    private Revisions() {}
}
