package io.concordat.acceptance.busy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.GroupStatus;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A member process with the groups main, g1, g2 and so on. It prints a {@link Report} again and again. */
@NullMarked
public final class Member {
    private Member() {}

    /** Takes the node's directory and the number of groups other than main. Ends with its parent. */
    public static void main(String[] args) throws Exception {
        int groups = Integer.parseInt(args[1]);
        var builder = Concordat.node(Path.of(args[0]));
        for (int group = 1; group <= groups; group++) {
            builder.host("g" + group, Ring::new);
        }
        Node node = builder.start();
        while (!System.out.checkError()) {
            StringBuilder line = new StringBuilder(Report.PREFIX).append(node.ready());
            for (int group = 0; group <= groups; group++) {
                GroupStatus status = node.status(group == 0 ? "main" : "g" + group);
                line.append(' ').append(status.term()).append(' ').append(status.leader());
                line.append(' ').append(status.appliedIndex());
            }
            System.out.println(line);
            // The reports of many groups must not be a load of their own.
            Thread.sleep(Math.max(200, 20 * groups));
        }
        Runtime.getRuntime().halt(1);
    }

    /** Keeps about the last 256 commands: 50 MB with large ones. */
    private static final class Ring implements StateMachine {
        private @Nullable KeyedState state;

        @Override
        public void open(KeyedState keyed) {
            state = keyed;
        }

        @Override
        public Bytes apply(Command command) {
            Objects.requireNonNull(state).put(Bytes.utf8("k" + command.index() % 256), command.bytes());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
