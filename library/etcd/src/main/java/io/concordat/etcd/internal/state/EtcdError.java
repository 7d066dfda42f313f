package io.concordat.etcd.internal.state;

import java.util.Arrays;

/**
 * The errors of etcd's API. Clients compare the whole text. The codes stand in replies, which are stored: a code keeps
 * its meaning.
 */
public enum EtcdError {
    NO_KEY(1, 3, "key is not provided"),
    KEY_NOT_FOUND(2, 3, "key not found"),
    VALUE_PROVIDED(3, 3, "value is provided"),
    LEASE_PROVIDED(4, 3, "lease is provided"),
    TOO_MANY_OPERATIONS(5, 3, "too many operations in txn request"),
    DUPLICATE_KEY(6, 3, "duplicate key given in txn request"),
    INVALID_SORT(7, 3, "invalid sort option"),
    TOO_LARGE(8, 3, "request is too large"),
    MALFORMED(9, 3, "request is malformed"),
    LEASE_NOT_FOUND(10, 5, "requested lease not found"),
    TOO_MANY_REQUESTS(11, 8, "too many requests"),
    NO_SPACE(12, 8, "mvcc: database space exceeded"),
    LEASE_EXISTS(13, 9, "lease already exists"),
    NO_AUTHENTICATION(14, 9, "authentication is not enabled"),
    BAD_TRANSFEREE(15, 9, "bad leader transferee"),
    NOT_LEADER(22, 9, "not leader"),
    COMPACTED(16, 11, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(17, 11, "mvcc: required revision is a future revision"),
    TTL_TOO_LARGE(18, 11, "too large lease TTL"),
    NO_LEADER(19, 14, "no leader"),
    STOPPED(20, 14, "server stopped"),
    NO_ROOT_USER(40, 9, "root user does not exist"),
    NO_ROOT_ROLE(41, 9, "root user does not have root role"),
    USER_EXISTS(42, 9, "user name already exists"),
    USER_EMPTY(43, 3, "user name is empty"),
    USER_NOT_FOUND(44, 9, "user name not found"),
    ROLE_EXISTS(45, 9, "role name already exists"),
    ROLE_NOT_FOUND(46, 9, "role name not found"),
    ROLE_EMPTY(47, 3, "role name is empty"),
    LOGIN_FAILED(48, 3, "authentication failed, invalid user ID or password"),
    PERMISSION_NOT_GIVEN(49, 3, "permission not given"),
    PERMISSION_DENIED(50, 7, "permission denied"),
    ROLE_NOT_GRANTED(51, 9, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(52, 9, "permission is not granted to the role"),
    INVALID_TOKEN(53, 16, "invalid auth token"),
    INVALID_MANAGEMENT(54, 3, "invalid auth management"),
    /** The command lacks the present pass or seal: its node has lagged, or a native client has sent it. */
    OLD_ACCOUNTS(55, 3, "revision of auth store is old"),
    /** Not one of etcd's. */
    ACCOUNTS_FULL(56, 8, "users and roles take at most 4 MiB together, and 256 KiB each"),
    /** The only error after which a write may have been executed. */
    TIMED_OUT(21, 14, "request timed out");

    private final int code;
    private final int status;
    private final String text;

    EtcdError(int code, int status, String text) {
        this.code = code;
        this.status = status;
        this.text = "etcdserver: " + text;
    }

    public static EtcdError of(int code) {
        return Arrays.stream(values())
                .filter(error -> error.code == code)
                .findFirst()
                .orElse(MALFORMED);
    }

    public int code() {
        return code;
    }

    public String text() {
        return text;
    }

    public EtcdException exception() {
        return new EtcdException(code, status, text);
    }
}
