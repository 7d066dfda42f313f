package io.concordat.acceptance.busy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The state of one member, and of its groups in their order. */
@NullMarked
record Report(boolean ready, List<Group> groups) {
    static final String PREFIX = "state ";

    /** {@code view} is also Raft's term; {@code leader} is 0 if there is none. */
    record Group(long view, int leader, long applied) {}

    static Report parse(String line) {
        String[] words = line.substring(PREFIX.length()).split(" ", -1);
        List<Group> groups = new ArrayList<>();
        for (int at = 1; at + 2 < words.length; at += 3) {
            groups.add(new Group(
                    Long.parseLong(words[at]), Integer.parseInt(words[at + 1]), Long.parseLong(words[at + 2])));
        }
        return new Report(Boolean.parseBoolean(words[0]), groups);
    }

    /** For the first two groups: the view, "?" without a leader, and the executed index. "!" means not ready. */
    String brief() {
        return groups.stream()
                .limit(2)
                .map(group -> "v" + group.view() + (group.leader() == 0 ? "?:" : ":") + group.applied())
                .collect(Collectors.joining(",", ready ? "" : "!", ""));
    }
}
