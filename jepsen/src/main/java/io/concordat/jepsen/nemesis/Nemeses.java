package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.cluster.LinkConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** All kinds of faults, and the choice of a run. */
public final class Nemeses {
    private static final int EIO = 5;
    private static final int ENOSPC = 28;

    private static final List<Nemesis> ALL = List.of(
            NodeFaults.kill(),
            NodeFaults.pause(),
            NodeFaults.restart(),
            NodeFaults.stop(),
            LinkFaults.partition(),
            LinkFaults.droppedPackets(),
            LinkFaults.impaired(
                    "slow",
                    "makes links between nodes slow: 150 ms each way, 256 KiB a second",
                    LinkConditions.slow(Duration.ofMillis(150), 256 << 10)),
            LinkFaults.impaired(
                    "lossy",
                    "loses a fifth of what passes between nodes; TCP sends it again",
                    LinkConditions.lossy(0.2)),
            LinkFaults.impaired(
                    "corrupt",
                    "flips bits in what passes between nodes, past TCP's checksum",
                    LinkConditions.corrupting(0.02)),
            LinkFaults.reset(),
            NodeFaults.interposed(
                    "clock",
                    "lets wall clocks jump by up to an hour, forwards or backwards",
                    Interposer.Fault.CLOCK_NANOS,
                    random -> (long)
                            ((random.nextDouble() * 2 - 1) * Duration.ofHours(1).toNanos())),
            NodeFaults.interposed(
                    "slow-disk",
                    "lets every sync take 50 to 400 ms longer",
                    Interposer.Fault.SYNC_DELAY_MICROS,
                    random -> 50_000 + random.nextInt(350_000)),
            NodeFaults.interposed("failing-sync", "lets syncs fail (EIO)", Interposer.Fault.SYNC_ERROR, random -> EIO),
            NodeFaults.interposed(
                    "full-disk", "lets writes fail (ENOSPC)", Interposer.Fault.WRITE_ERROR, random -> ENOSPC),
            NodeFaults.bitFlip(),
            NodeFaults.wipe(),
            NodeFaults.powerCut(),
            NodeFaults.cpu(),
            NodeFaults.memory(),
            RequestFaults.transfer(),
            RequestFaults.snapshot(),
            ChangeNemeses.members(),
            ChangeNemeses.settings(),
            ChangeNemeses.protocol(),
            ByzantineFault.nemesis(),
            RequestFaults.clientCrash(),
            RequestFaults.clientPause());

    private Nemeses() {}

    /**
     * One nemesis of a run.
     *
     * @param target the only one it may strike, empty for any
     * @param named whether the user named it: a run in which it never struck proves nothing about it
     */
    public record Selection(Nemesis nemesis, String target, boolean named) {
        /** The usual targets come first and are drawn more often. */
        String draw(Random random) {
            List<String> all = nemesis.targets();
            return !target.isEmpty() || all.isEmpty()
                    ? target
                    : all.get(Math.min(random.nextInt(all.size()), random.nextInt(all.size())));
        }
    }

    public static List<Nemesis> all() {
        return ALL;
    }

    /**
     * Parses a list such as {@code kill,pause:leader,partition}. {@code all} is every nemesis that works on this
     * machine with this protocol. Throws {@link IllegalArgumentException} that names the possible values.
     */
    public static List<Selection> select(String list, String protocol) {
        if (list.equals("all")) {
            HostCapabilities machine = new HostCapabilities();
            return ALL.stream()
                    .filter(n -> n.protocols().contains(protocol)
                            && n.missing(machine).isEmpty())
                    .map(n -> new Selection(n, "", false))
                    .toList();
        }
        List<Selection> chosen = new ArrayList<>();
        for (String part : list.split(",")) {
            String[] fields = part.strip().split(":", 2);
            if (!fields[0].isEmpty() && !fields[0].equals("none")) {
                chosen.add(select(fields[0], fields.length < 2 ? "" : fields[1], protocol));
            }
        }
        if (switchesProtocols(chosen) && names(chosen, "byzantine")) {
            throw new IllegalArgumentException("'protocol' switches to raft, which tolerates no 'byzantine' node");
        }
        return chosen;
    }

    /** Whether the user has named the nemesis that needs the nodes of PBFT under either protocol. */
    public static boolean switchesProtocols(List<Selection> chosen) {
        return names(chosen, ChangeNemeses.PROTOCOL);
    }

    private static boolean names(List<Selection> chosen, String name) {
        return chosen.stream()
                .anyMatch(one -> one.named() && one.nemesis().name().equals(name));
    }

    private static Selection select(String name, String target, String protocol) {
        Nemesis nemesis = named(name);
        String known = target.equals("primary") ? "leader" : target;
        if (!known.isEmpty() && !nemesis.targets().contains(known)) {
            throw new IllegalArgumentException(
                    "'" + name + "' does not strike '" + target + "'; it can strike " + nemesis.targets());
        }
        if (!nemesis.protocols().contains(protocol)) {
            throw new IllegalArgumentException(
                    "'" + name + "' strikes clusters of " + String.join(", ", nemesis.protocols()) + " only");
        }
        return new Selection(nemesis, known, true);
    }

    /** Throws {@link IllegalArgumentException} that names them all. */
    public static Nemesis named(String name) {
        return ALL.stream()
                .filter(n -> n.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no nemesis '" + name + "'; there are "
                        + String.join(", ", ALL.stream().map(Nemesis::name).toList())));
    }
}
