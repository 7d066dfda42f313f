package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.HEAP;
import static io.concordat.memory.internal.MemorySetting.MIB;
import static io.concordat.memory.internal.MemorySetting.STATE;
import static io.concordat.memory.internal.MemorySetting.mebibytes;
import static io.concordat.memory.internal.MemorySetting.overlaid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Objection;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.AgreedLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.config.Settings;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.pacing.internal.PeerMemory;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
    private static final Bytes KEY = Bytes.wrap(new byte[32]);

    private static Settings settings(String key, long mebibytes) {
        return Settings.of(Map.of(key, mebibytes + "MiB"));
    }

    private static Configuration cluster(String protocol, Settings settings) {
        List<ClusterMember> members = IntStream.rangeClosed(1, 4)
                .mapToObj(node ->
                        new ClusterMember(node, Hash.of(Bytes.utf8("" + node)).bytes(), true, "", 0, 0, ""))
                .toList();
        return Configuration.first(
                new Roster(protocol, members),
                List.of(new EnrolledClient("acme", KEY, false)),
                List.of(new GroupDefinition(0, "main", List.of("etcd"), List.of("1"), 0)),
                settings,
                6);
    }

    private static Configuration withMore(Configuration present, int groups) {
        Configuration next = present;
        for (int id = present.groups().size(); id < present.groups().size() + groups; id++) {
            next = next.withGroup(new GroupDefinition(id, "g" + id, List.of(), List.of("1"), 0));
        }
        return next;
    }

    private static MemoryReport report(long mebibytes, GroupUse ofMain) {
        return new MemoryReport(mebibytes * MIB, 16 * MIB, new TreeMap<>(Map.of(0, ofMain)));
    }

    private static ClusterMemory memory(Configuration of, MemoryReport ofThree, MemoryReport ofFourth) {
        return new ClusterMemory(of.roster(), Map.of(1, ofThree, 2, ofThree, 3, ofThree, 4, ofFourth));
    }

    private static ClusterMemory memory(Configuration of, long mebibytes, GroupUse ofMain) {
        return memory(of, report(mebibytes, ofMain), report(mebibytes, ofMain));
    }

    private static Configuration created(Configuration present, int groups, ClusterMemory memory) {
        Configuration added = withMore(present, groups);
        return added.withSettings(MemoryPlan.ofCreation(present, added, memory).settings());
    }

    private static long state(Configuration of) {
        return STATE.in(of.settings()) / MIB;
    }

    private static Configuration eightGroups(String protocol) {
        Configuration first = cluster(protocol, Settings.NONE);
        return created(first, 7, memory(first, 512, GroupUse.NONE));
    }

    @Test
    void anyOrderOfCreationsFitsAndGivesAtLeastHalfOfWhatFits() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            long heap = 128L + random.nextInt(128 << random.nextInt(8));
            Settings first = MemoryPlan.ofNewCluster(Settings.NONE, 1, settings(HEAP.key, heap))
                    .settings();
            Configuration now = cluster(seed % 2 == 0 ? "raft" : "pbft", first);
            while (now.groups().size() < 25) {
                now = created(now, random.nextBoolean() ? 1 : 1 + random.nextInt(20), memory(now, heap, GroupUse.NONE));

                assertThat(HeapDemand.of(now).spare(heap * MIB))
                        .as("seed %d", seed)
                        .isNotNegative();
                Settings aboveTwice = overlaid(
                        now.settings(), settings(STATE.key, 2 * state(now) + 1).values());
                if (STATE.in(aboveTwice) <= STATE.in(first)) {
                    assertThat(new HeapDemand(aboveTwice, now.groups().size()).spare(heap * MIB))
                            .as("seed %d", seed)
                            .isNegative();
                }
            }
        }
    }

    @Test
    void moreStateNeverSilentlyLowersTheLargestCommand() {
        Random random = new Random(1);
        int warned = 0;
        for (int i = 0; i < 500; i++) {
            int groups = 1 + random.nextInt(4);
            long state = 1L + random.nextInt(700 / groups);
            Settings chosen = settings(STATE.key, state);
            MemoryPlan free = MemoryPlan.ofNewCluster(chosen, groups, Settings.NONE);
            assertThat(CommandLimits.largestCommand(free.settings())).isEqualTo(1_536 << 10);
            assertThat(new HeapDemand(free.settings(), groups).spare(free.heap()))
                    .isNotNegative();

            Settings own = settings(HEAP.key, groups * state + 100 + random.nextInt(200));
            Settings tight = MemoryPlan.ofNewCluster(chosen, groups, own).settings();
            List<String> warnings = Consequences.ofNewCluster(chosen, new HeapDemand(tight, groups), own, List.of())
                    .warnings();
            assertThat(warnings).hasSize(CommandLimits.largestCommand(tight) < 1_536 << 10 ? 1 : 0);
            warned += warnings.size();
        }
        assertThat(warned).isPositive();
    }

    @Test
    void aNewClusterWithDefaultSettingsReportsOnlyTheRoomOfItsGroups() {
        HeapDemand planned = new HeapDemand(
                MemoryPlan.ofNewCluster(Settings.NONE, 2, Settings.NONE).settings(), 2);
        assertThat(Consequences.ofNewCluster(Settings.NONE, planned, Settings.NONE, List.of())
                        .limits())
                .singleElement()
                .asString()
                .startsWith("Each of the 2 groups has room for");
    }

    @Test
    void largeCommandsAloneRaiseTheHeapByAtMostHalf() {
        MemoryPlan plan =
                MemoryPlan.ofNewCluster(Settings.of(Map.of(GroupLimits.BY_GROUP, "main=205MiB")), 17, Settings.NONE);
        assertThat(plan.heap()).isEqualTo(768 * MIB);
        assertThat(CommandLimits.largestCommand(plan.settings())).isEqualTo(1_536 << 10);
    }

    @Test
    void aNodeWithoutSettingsJoinsEveryClusterWhoseStatesFitTheDefaultHeap() {
        for (int state = 170; state <= 217; state++) {
            MemoryPlan founded = MemoryPlan.ofNewCluster(settings(STATE.key, state), 2, Settings.NONE);
            assertThat(MemoryPlan.ofNewMember(new HeapDemand(founded.settings(), 2), Settings.NONE))
                    .isEqualTo(founded);
        }
        assertThatThrownBy(() -> MemoryPlan.ofNewMember(new HeapDemand(settings(STATE.key, 1_024), 2), Settings.NONE))
                .isInstanceOfSatisfying(
                        PlanRefused.class, e -> assertThat(e.reason).isEqualTo(PlanRefused.Reason.HEAP_TOO_SMALL));
    }

    @ParameterizedTest
    @CsvSource({
        "12, 6, 5, 16,",
        "13, 0, 0, 27,",
        "7, 7, 0, 27,",
        "6, 0, 6, 27,",
        "27, 0, 0, 28, group main nearly full",
        "15, 15, 0, 28, the client key acme in group main full",
        "13, 0, 13, 28, the etcd store in group main full"
    })
    void aNinthGroupHalvesTheLimitsOnlyIfAllStayBelowTheWarning(
            long group, long key, long etcd, long limit, String named) {
        Configuration eight = eightGroups("raft");
        ClusterMemory memory = memory(eight, 512, new GroupUse(group * MIB, Map.of(KEY, key * MIB), etcd * MIB));

        Configuration nine = created(eight, 1, memory);

        assertThat(state(nine)).isEqualTo(limit);
        List<String> warnings = Consequences.ofChange(eight, nine, memory).warnings();
        assertThat(warnings).hasSize(named == null ? 0 : 1).allMatch(line -> line.contains(named));
    }

    @Test
    void eachKeyThatIsLeftNearlyFullGetsAWarning() {
        Configuration eight = eightGroups("pbft");
        Map<Bytes, Long> keys = Map.of(KEY, 13 * MIB, Bytes.utf8("second"), 12 * MIB, Bytes.utf8("small"), MIB);
        ClusterMemory memory = memory(eight, 512, new GroupUse(26 * MIB, keys, 0));

        assertThat(Consequences.ofChange(eight, created(eight, 1, memory), memory)
                        .warnings())
                .filteredOn(line -> line.contains("client key"))
                .hasSize(2)
                .anyMatch(line -> line.contains("acme"));
    }

    @Test
    void aCreationIsRefusedOnlyIfNoLimitFitsTheHeapAndTheStates() {
        Configuration eight = eightGroups("raft");
        GroupUse use = new GroupUse(29 * MIB, Map.of(), 0);
        assertThatThrownBy(() -> created(eight, 1, memory(eight, 512, use)))
                .isInstanceOfSatisfying(
                        PlanRefused.class, e -> assertThat(e.reason).isEqualTo(PlanRefused.Reason.STATE_TOO_LARGE))
                .hasMessageContainingAll("group main holds", "jvm.heap = 528MiB");
        assertThat(state(created(eight, 1, memory(eight, 528, use)))).isEqualTo(30);

        assertThat(state(created(eight, 219, memory(eight, 512, GroupUse.NONE))))
                .isEqualTo(1);
        assertThatThrownBy(() -> created(eight, 220, memory(eight, 512, GroupUse.NONE)))
                .hasMessageContaining("jvm.heap");
    }

    @ParameterizedTest
    @CsvSource({"1536KiB, 98", "32MiB, 639"})
    void aDivisionLeavesFreeWhatAByzantineMemberCanFill(String command, long documented) {
        Settings agreed = MemoryPlan.changed(Settings.NONE, Map.of(CommandLimits.KEY, command, STATE.key, "1GiB"));
        Configuration first = cluster("pbft", agreed);
        PeerAccount account = new PeerAccount(AgreedLimits.in(agreed), 8);
        account.unverified.add(account.unverified.left());
        for (PeerMemory memory : List.of(account.queued, account.early, account.proposals)) {
            for (int group = 0; group < 8; group++) {
                PeerMemory.Part part = memory.newPart();
                while (part.take(MIB / 16)) {}
            }
        }

        Configuration next = created(first, 7, memory(first, 4_096, GroupUse.NONE));

        assertThat(HeapDemand.of(next).spare(4_096 * MIB)).isGreaterThan(account.heldBytes());
        assertThat(PeerAccount.capacity(AgreedLimits.in(agreed)) / MIB).isEqualTo(documented);
    }

    @Test
    void oneByzantineReportSetsNoLimit() {
        Configuration first = cluster("pbft", Settings.NONE);
        MemoryReport correct = report(4_096, GroupUse.NONE);
        long most = MemoryReport.UNCHECKED;
        for (MemoryReport lie : List.of(
                new MemoryReport(0, 0, new TreeMap<>()),
                report(512, GroupUse.NONE),
                new MemoryReport(most, most, new TreeMap<>(Map.of(0, new GroupUse(most, Map.of(KEY, most), most)))))) {
            ClusterMemory memory = memory(first, correct, lie);
            assertThat(state(created(first, 20, memory))).isEqualTo(128);
        }
        ClusterMemory oneSmall = memory(first, correct, report(512, GroupUse.NONE));
        assertThat(Consequences.ofChange(first, created(first, 20, oneSmall), oneSmall)
                        .warnings())
                .singleElement()
                .asString()
                .contains("Node 4 reports too little heap");
    }

    @Test
    void underRaftTheSmallestHeapCountsAndAnAbsentVoterMayHaveIt() {
        Configuration first = cluster("raft", Settings.NONE);
        MemoryReport large = report(4_096, GroupUse.NONE);
        assertThat(state(created(first, 20, memory(first, large, report(512, GroupUse.NONE)))))
                .isEqualTo(12);

        ClusterMemory three = new ClusterMemory(first.roster(), Map.of(1, large, 2, large, 3, large));
        Configuration next = created(first, 20, three);
        assertThat(state(next)).isEqualTo(12);
        assertThat(Consequences.ofChange(first, next, three).warnings())
                .singleElement()
                .asString()
                .contains("not reported");
    }

    @Test
    void aChangeNamesTheLearnersAndAbsentVotersWhoseHeapItMayExceed() {
        Configuration first = cluster("raft", Settings.NONE).withMember(new ClusterMember(5, KEY, false, "", 0, 0, ""));
        MemoryReport large = report(4_096, GroupUse.NONE);
        ClusterMemory memory =
                new ClusterMemory(first.roster(), Map.of(1, large, 2, large, 3, large, 5, report(512, GroupUse.NONE)));

        Configuration next = created(first, 3, memory);

        assertThat(state(next)).isEqualTo(256);
        assertThat(Consequences.ofChange(first, next, memory).warnings())
                .satisfiesExactly(
                        line -> assertThat(line).contains("Node 5 reports too little heap", "1333MiB"),
                        line -> assertThat(line).contains("Node 4 has not reported", "1333MiB"));
    }

    @Test
    void anAbsentVoterIsNamedEvenIfTheLimitsStayWithinTheDefaultHeap() {
        Settings small = MemoryPlan.ofNewCluster(Settings.NONE, 1, settings(HEAP.key, 256))
                .settings();
        Configuration first = cluster("raft", small).withMember(new ClusterMember(5, KEY, false, "", 0, 0, ""));
        MemoryReport raised = report(512, GroupUse.NONE);
        ClusterMemory memory = new ClusterMemory(first.roster(), Map.of(1, raised, 2, raised, 3, raised));

        assertThat(Consequences.ofChange(first, created(first, 1, memory), memory)
                        .warnings())
                .singleElement()
                .asString()
                .contains("Node 4 has not reported");
    }

    @Test
    void aRefusalAdvisesOnlyWhatWouldBeAccepted() {
        assertThatThrownBy(() -> MemoryPlan.of(new HeapDemand(settings(STATE.key, 1), 400), 512 * MIB))
                .isInstanceOfSatisfying(PlanRefused.class, e -> assertThat(e.expected)
                        .matches("jvm.heap = \\d+MiB or more in node.toml, or fewer groups"));
        assertThatThrownBy(() -> MemoryPlan.ofNewCluster(settings(STATE.key, 30 << 10), 3, Settings.NONE))
                .isInstanceOfSatisfying(
                        PlanRefused.class, e -> assertThat(e.expected).doesNotContain("jvm.heap"));
    }

    @Test
    void aDivisionLeavesTheHeapThatWasAddedForAByzantinePeer() {
        Configuration first = cluster("pbft", Settings.NONE);
        Configuration next = created(first, 3, memory(first, 1_024, GroupUse.NONE));
        assertThat(HeapDemand.of(next).spare(1_024 * MIB)).isBetween(116 * MIB, 120 * MIB);
    }

    @Test
    void everyLimitThatFollowsIsNamedEvenIfItIsNotStored() {
        Configuration first = cluster("raft", Settings.NONE);
        Configuration next = first.withSettings(MemoryPlan.changed(Settings.NONE, Map.of(STATE.key, "1GiB")));
        String quota = "the effective etcd.quota of group main rises from 112MiB to 128MiB";
        assertThat(Consequences.between(first, next).limits())
                .containsExactly(
                        "limits.state-bytes rises from 256MiB to 1024MiB",
                        "limits.state-bytes-per-client rises from 128MiB to 512MiB",
                        quota);
        assertThat(Consequences.implied(first, next)).containsExactly(quota);
    }

    @Test
    void aLimitThatNoSnapshotCouldHoldGetsOneWarning() {
        Settings large = Settings.of(Map.of(STATE.key, "24GiB", GroupLimits.BY_GROUP, "ledger=25GiB"));
        assertThat(Consequences.beyondSnapshots(Settings.NONE, large))
                .singleElement()
                .asString()
                .contains("for ledger allows 25600MiB");
        assertThat(Consequences.beyondSnapshots(large, large)).isEmpty();
    }

    @Test
    void aReportIsDecodedAsItWasEncoded() throws MalformedException {
        Configuration first = cluster("raft", Settings.NONE);
        Abilities code = new Abilities(10, new TreeMap<>(), new TreeMap<>());
        MemoryReport memory = report(512, new GroupUse(3, Map.of(KEY, 2L), 1));
        List<Objection> objections = List.of(new Objection(1, "2", 10, "a mistake"));
        NodeReport report = new NodeReport(1, first, 0, code, new TreeMap<>(), memory, objections, 77);
        Bytes whole = report.encode();
        assertThat(ByteReader.all(whole, NodeReport::decode)).isEqualTo(report);
    }

    @Test
    void aReportOfTooManyKeysIsRefused() {
        Map<Bytes, Long> keys = new TreeMap<>();
        IntStream.rangeClosed(0, GroupUse.KEYS).forEach(key -> keys.put(Bytes.utf8("key " + key), 1L));
        Bytes report =
                report(512, new GroupUse(3, keys, 0)).encode(new ByteWriter(64)).toBytes();

        assertThatThrownBy(() -> ByteReader.all(report, MemoryReport::decode))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("at most 4");
    }

    @ParameterizedTest
    @CsvSource({
        "256MiB, 128MiB, 1GiB, 512MiB",
        "105MiB, 52MiB, 1GiB, 512MiB",
        "16MiB, 128MiB, 1GiB, 512MiB",
        "1GiB, 512MiB, 600MiB, 300MiB",
        "256MiB, 128MiB, 64MiB,",
        "1GiB, 128MiB, 600MiB,",
        "256MiB, 10MiB, 1GiB,"
    })
    void onlyAUsualShareFollowsTheState(String state, String share, String chosen, String following) {
        Settings present = Settings.of(Map.of(GroupLimits.STATE, state, GroupLimits.PER_CLIENT, share));
        assertThat(KeyShare.following(Map.of(GroupLimits.STATE, chosen), present)
                        .get(GroupLimits.PER_CLIENT))
                .isEqualTo(following);
        Map<String, String> both = Map.of(GroupLimits.STATE, chosen, GroupLimits.PER_CLIENT, "3MiB");
        assertThat(KeyShare.following(both, present)).isEqualTo(both);
    }
}
