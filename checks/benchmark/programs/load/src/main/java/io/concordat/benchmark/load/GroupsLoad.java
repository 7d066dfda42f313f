package io.concordat.benchmark.load;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** The load of a program that hosts a ledger in each of many groups. It writes only to the groups that it leads. */
public final class GroupsLoad implements Workload {
    public static final List<String> GROUPS =
            IntStream.range(0, 100).mapToObj(i -> "tenant-" + i).toList();

    /** Each ledger has only this account, so that its state does not depend on the load. */
    public static final String ACCOUNT = "account";

    /** The program's member of one group. Each command adds to {@link #ACCOUNT}. */
    public interface Member extends Connection {
        boolean leads();
    }

    private final List<? extends Member> members;

    private GroupsLoad(List<? extends Member> members) {
        this.members = members;
    }

    /** Starts the members, in the order of {@link #GROUPS}. Serves until the input ends, and then ends the process. */
    public static void serve(Callable<List<? extends Member>> startMembers) {
        LoadProcess.serve(Operation.GROUP_WRITE, () -> new GroupsLoad(startMembers.call()));
    }

    /** Sends this program's share of the commands that all programs together keep outstanding. */
    @Override
    public ClosedLoop start(Operation operation, int busyGroups, int outstanding) {
        List<Connection> share = IntStream.range(0, outstanding)
                .<Member>mapToObj(slot -> members.get(slot % busyGroups))
                .filter(Member::leads)
                .map(Connection.class::cast)
                .toList();
        return ClosedLoop.start(share, share.size());
    }

    @Override
    public long groupsLed() {
        return members.stream().filter(Member::leads).count();
    }
}
