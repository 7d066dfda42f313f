package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.files.HostAddress;
import io.concordat.remote.ConcordatAdmin;
import java.util.List;

/**
 * The place for an invited learner. Methods refuse with {@link ClientException}.
 *
 * @param name empty for none
 * @param lost the voter that has this address or name and does not answer, or 0
 */
public record Vacancy(MemberAddress address, String name, int lost) {
    public static Vacancy find(ConcordatAdmin admin, MemberAddress address, String name) {
        if (!name.matches("[A-Za-z0-9._-]{0,64}") || MemberNames.isNumber(name)) {
            throw refused("'" + name
                    + "' cannot be the name of a member; a name has up to 64 letters, digits and . _ -, and"
                    + " must not be a number");
        }
        Vacancy free = new Vacancy(address, name, 0);
        List<ClusterMember> holders = admin.configuration().roster().voters().stream()
                .map(voter -> Succession.atHome(voter, admin.history()))
                .filter(voter -> free.isAt(voter) || free.isNameOf(voter))
                .toList();
        if (holders.isEmpty()) {
            return free;
        }
        if (holders.size() > 1) {
            throw refused("the name and the address belong to two members: "
                    + holders.stream().map(MemberNames::shown).toList());
        }
        ClusterMember holder = holders.get(0);
        if (admin.members().stream().anyMatch(each -> each.member().node() == holder.node() && each.reachable())) {
            throw refused(free.heldBy(holder) + ", and it runs. Stop it to replace it in place. Or add a learner with"
                    + " another address and no name, and then use `concordat member replace " + holder.node()
                    + " --with LEARNER`, which passes the name on");
        }
        return new Vacancy(address, name, holder.node());
    }

    /** The number of the learner at this address which has not joined yet, else a new one. */
    public int number(Configuration next) {
        return next.roster().members().stream()
                .filter(member -> isAt(member) && Invitation.isOpen(next, member.node()))
                .map(ClusterMember::node)
                .findFirst()
                .orElse(next.lastNode() + 1);
    }

    /** {@code next} with the learner. */
    public Configuration filled(Configuration next, Bytes key) {
        int node = number(next);
        ClusterMember predecessor = next.roster().voter(lost).orElse(null);
        ClusterMember earlier = predecessor == null
                ? null
                : Succession.successor(next.roster(), predecessor).orElse(null);
        for (ClusterMember other : next.roster().members()) {
            boolean succeeds = other.equals(earlier);
            if (other.node() != node && other.node() != lost && (succeeds || isAt(other) || isNameOf(other))) {
                throw refused((succeeds ? "node " + other.node() + " is the successor of node " + lost : heldBy(other))
                        + ". If it is lost, first use `concordat member remove " + other.node() + "`");
            }
        }
        // One name means one member, so the predecessor keeps its name until it leaves.
        String given = predecessor != null && isNameOf(predecessor) ? "" : name;
        if (name.isEmpty()) {
            given = next.roster().member(node).map(ClusterMember::name).orElse("");
        }
        ClusterMember learner =
                new ClusterMember(node, key, false, address.host(), address.peerPort(), address.clientPort(), given);
        if (next.clients().stream().anyMatch(client -> MemberKeys.isOf(learner, client))) {
            throw refused("the client " + MemberKeys.nameFor(given)
                    + " would count as the key of this member. Revoke it, or choose another name");
        }
        return (predecessor == null ? next : Succession.begun(next, predecessor, node)).withMember(learner);
    }

    private boolean isAt(ClusterMember member) {
        return member.host().equalsIgnoreCase(address.host()) && member.peerPort() == address.peerPort();
    }

    private boolean isNameOf(ClusterMember member) {
        return !name.isEmpty() && member.name().equals(name);
    }

    private String heldBy(ClusterMember member) {
        return "node " + MemberNames.shown(member) + " has the "
                + (isAt(member) ? "address " + new HostAddress(address.host(), address.peerPort()) : "name " + name);
    }

    private static ClientException refused(String why) {
        return new ClientException(ErrorCode.USAGE, why);
    }
}
