package io.concordat.node;

import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClientGroup;
import io.concordat.client.MemberStatus;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.ClusterConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** What a stopped member can find out about the rest of its cluster. It writes nothing. Blocks. */
final class OtherMembers {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private OtherMembers() {}

    /** Whether a quorum of ready voters follows one leader. False if the member has no identity to ask with. */
    static boolean haveQuorum(NodeDirectory directory) {
        ClientFile identity;
        try {
            identity = ClientFile.read(directory.home().resolve(ClientFile.NAME));
        } catch (ConfigRefused missingOrDamaged) {
            return false;
        }
        ClusterFile file = directory.epochs().file();
        EpochHistory known = directory.epochs().known();
        try (ClusterConnection.Groups groups =
                new ClusterConnection.Groups(directory.home(), file, identity, TIMEOUT, TIMEOUT)) {
            groups.learn(known);
            ClientGroup deciding =
                    (ClientGroup) groups.group(file.groups().get(0).name());
            List<Integer> leaders = MemberStatus.ofAll(deciding, TIMEOUT).join().stream()
                    .filter(member -> member.ready() && member.leader() != 0)
                    .map(MemberStatus::leader)
                    .toList();
            return leaders.stream()
                    .anyMatch(leader -> Collections.frequency(leaders, leader)
                            >= known.roster().quorum());
        }
    }
}
