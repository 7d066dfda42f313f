package io.concordat.change;

/**
 * Lets a client key read, or read and write, the names in a group that begin with a prefix. In a group of services, a
 * name is the service, a slash and the name there: {@code counter/shop/orders}.
 *
 * @param group its name, or {@link #EVERY_GROUP}
 * @param prefix empty for all of the group
 */
public record Right(String group, String prefix, boolean writes) {
    /** Also the groups that are added later. */
    public static final String EVERY_GROUP = "*";

    public Right {
        Fields.requireText("the prefix of a right", prefix);
    }

    public static Right read(String group, String prefix) {
        return new Right(group, prefix, false);
    }

    /** Includes reading, because the reply to a command tells of the state. */
    public static Right write(String group, String prefix) {
        return new Right(group, prefix, true);
    }
}
