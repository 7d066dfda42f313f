package io.concordat.client;

import java.util.List;

/**
 * The code that one node runs and could run, by its own report.
 *
 * @param release such as {@code 0.15.0}
 * @param revision the active engine revision
 * @param newestRevision the newest engine revision that the node has
 * @param code the services and state machines of all groups; empty for a node whose protocol is a program's own
 */
public record NodeVersions(int node, String release, int revision, int newestRevision, List<CodeVersion> code) {
    public NodeVersions {
        code = List.copyOf(code);
    }
}
