package io.concordat.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Membership;
import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.ProtocolTraits;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The protocol and the members of one epoch: all that is needed to reach a cluster and to verify what it signs. */
public record Roster(String protocol, List<ClusterMember> members) {
    public static final int MAX_MEMBERS = 64;

    public Roster {
        members = members.stream()
                .sorted(Comparator.comparingInt(ClusterMember::node))
                .toList();
        Fields.requireText("the name of a protocol", protocol);
        Fields.requireDistinct("node", members.stream().map(ClusterMember::node));
        if (members.stream().noneMatch(ClusterMember::voter)) {
            throw new IllegalArgumentException("a cluster has at least one voter");
        }
    }

    /** Voters without addresses, for a transport that finds nodes by their numbers. */
    public static Roster of(String protocol, Membership voters) {
        return new Roster(
                protocol,
                voters.members().stream()
                        .map(member -> new ClusterMember(member.node(), member.publicKey(), true, "", 0, 0, ""))
                        .toList());
    }

    public Optional<ClusterMember> member(int node) {
        return members.stream().filter(member -> member.node() == node).findFirst();
    }

    public Optional<ClusterMember> voter(int node) {
        return member(node).filter(ClusterMember::voter);
    }

    public List<ClusterMember> voters() {
        return members.stream().filter(ClusterMember::voter).toList();
    }

    /** Whether the protocol tolerates Byzantine members. */
    public boolean byzantine() {
        return ProtocolTraits.of(protocol).isByzantine();
    }

    /** The smallest number of voters among which at least one is correct. */
    public int oneCorrect() {
        return FaultModel.of(byzantine()).oneCorrect(voters().size());
    }

    /** Any two sets of so many voters share a correct one. */
    public int quorum() {
        return FaultModel.of(byzantine()).quorum(voters().size());
    }

    /** The voters, as protocols and logs know them. */
    public Membership membership(long epoch) {
        return new Membership(
                epoch,
                voters().stream()
                        .map(voter -> new Membership.Member(voter.node(), voter.key()))
                        .toList(),
                List.of());
    }

    public ByteWriter encode(ByteWriter out) {
        return out.sized(Bytes.utf8(protocol)).list(members, ClusterMember::encode);
    }

    public static Roster decode(ByteReader in) throws MalformedException {
        try {
            return new Roster(Fields.text(in), in.list(36, ClusterMember::decode));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("members: " + e.getMessage(), e);
        }
    }
}
