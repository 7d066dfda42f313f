package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.cli.Ran;
import io.concordat.stored.Parcels.Accepted;
import io.concordat.stored.Parcels.IdReused;
import io.concordat.stored.Parcels.Messages;
import io.concordat.stored.Parcels.Ship;
import io.concordat.stored.Parcels.Unsent;
import io.concordat.stored.Parties.Notices;
import io.concordat.stored.Parties.Order;
import io.concordat.stored.Parties.Seen;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of releases 0.10 to 0.13 keeps its request ids and its waiting messages, in the heap and in a store. */
@Tag("slow")
class StoredIdsAndOutboxTest {
    private static final long LAST_SENT = 10;

    @TempDir
    Path directory;

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.10/raft-stopped",
                "0.10/pbft-killed",
                "0.11/raft-stopped",
                "0.11/pbft-killed",
                "0.12/raft-stopped",
                "0.12/pbft-killed",
                "0.13/pbft-killed"
            })
    void aClusterAnswersRepeatsAndDeliversWhatWasWaiting(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();

            assertContinues(sample);
        }
    }

    @Test
    void aVoterThatHasMissedChangesExecutesTheEpochsThatTheOthersHaveKept() throws Exception {
        try (Sample sample = new Sample("0.13/raft-stopped", directory)) {
            List<Path> homes = sample.homes();
            sample.start(homes.get(1));
            sample.start(homes.get(2));
            assertThat(sample.firstNode()
                            .group("copies")
                            .query(Bytes.utf8("z/28"))
                            .get()
                            .orThrow())
                    .isEqualTo(Bytes.utf8("z"));
            assertThat(sample.run("status --group copies").objects().subList(1, 3))
                    .allSatisfy(
                            row -> assertThat(row).containsEntry("epoch", 2L).containsEntry("firstIndex", 1L));

            sample.start(homes.get(0));

            sample.awaitEqualStates("copies");
            assertThat(sample.executedCopies)
                    .as("one command of each epoch, and no transfer")
                    .hasValue(3);
            assertContinues(sample);
        }
    }

    private static void assertContinues(Sample sample) throws Exception {
        StoredDataTest.assertEveryValue(sample);
        assertThat(continueEachGroup(sample)).containsOnly(Sample.VALUES + 1L);

        sample.parcelGroups().forEach(sample::awaitEqualStates);
        sample.stop();
        sample.assertVerified();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.10/alone-stopped",
                "0.10/alone-killed",
                "0.11/alone-stopped",
                "0.11/alone-killed",
                "0.12/alone-stopped",
                "0.12/alone-killed",
                "0.13/alone-stopped",
                "0.13/alone-killed"
            })
    void aGroupOfOneAnswersRepeatsAndDeliversWhatWasWaiting(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.startAlone(node -> node.set("snapshot.every-commands", "30"));

            assertThat(continueEachGroup(sample)).containsOnly(Sample.VALUES + 1L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.10", "0.11", "0.12", "0.13"})
    void aBackupIsRestoredWithItsIdsAndMessages(String release) throws Exception {
        Path backup = Sample.STORED.resolve(release + "/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample(release + "/pbft", directory, backup)) {
            assertRestored(sample);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.10", "0.11", "0.12", "0.13"})
    void aRestoredDirectoryThatNeverRanStartsWithItsIdsAndMessages(String release) throws Exception {
        try (Sample sample = new Sample(release + "/raft-restored", directory)) {
            assertRestored(sample);
        }
    }

    @Test
    void storesFromBesideTheDirectoryBecomeTheNodesOwn() throws Exception {
        try (Sample sample = new Sample("0.11/alone-killed", directory)) {
            sample.moveStoresIntoNode();
            sample.startAlone(node -> node.set("snapshot.every-commands", "30"));

            assertThat(continueEachGroup(sample)).containsOnly(Sample.VALUES + 1L);
        }
    }

    @Test
    void aLargeStoreStartsFromItsStopAndListenersGetTheSavedChanges() throws Exception {
        try (Sample sample = new Sample("0.12/alone-stopped", directory)) {
            Node node = sample.startAlone(builder -> builder.set("snapshot.every-commands", "30"));
            List<Bytes> heard = new CopyOnWriteArrayList<>();

            node.listen("copies", 0, batch -> batch.changes().forEach(change -> heard.add(change.command())));

            eventually("all changes", () -> heard.size() >= Copies.COMMANDS);
            assertThat(heard)
                    .isEqualTo(IntStream.range(0, Copies.COMMANDS)
                            .mapToObj(Copies::sample)
                            .toList());
            assertThat(node.group("copies").query(Bytes.utf8("9/28")).get().orThrow())
                    .isEqualTo(Copies.sample(9));
            assertThat(sample.executedCopies).hasValue(0);
        }
    }

    private static void assertRestored(Sample sample) throws Exception {
        sample.startCluster();
        assertThat(continueEachGroup(sample)).allMatch(number -> number > Sample.VALUES + 1, "jumps to the floor");
    }

    /** Returns the number that each group has given to a new message. */
    private static List<Long> continueEachGroup(Sample sample) throws Exception {
        StoredRevisionThreeTest.assertValues(sample.firstNode());
        return continueEachGroup(sample, LAST_SENT);
    }

    /** @param lastSent the highest number that the sample has acknowledged */
    static List<Long> continueEachGroup(Sample sample, long lastSent) throws Exception {
        List<Long> numbers = new ArrayList<>();
        for (String group : sample.parcelGroups()) {
            assertRepeatsGetTheirFirstReplies(sample.firstNode(), group);
            numbers.add(addAndDeliver(sample, group, lastSent));
        }
        if (sample.hasParties()) {
            for (String group : List.of("parties", "stored-parties")) {
                numbers.add(continueParty(sample.firstNode(), group, "a", lastSent));
                numbers.add(continueParty(sample.firstNode(), group, "b", 0));
            }
        }
        return numbers;
    }

    /** Returns the number of a new message to the party. */
    private static long continueParty(Node node, String group, String party, long lastSeen) throws Exception {
        var parties = node.group(group, Parties.CODEC);
        var repeats = LongStream.rangeClosed(1, Sample.VALUES)
                .mapToObj(number -> parties.call(Parties.sample(party, number)))
                .toList();
        SortedMap<Long, String> waiting = new TreeMap<>();
        for (int number = 1; number <= Sample.VALUES; number++) {
            String text = Parties.sample(party, number).text();
            assertThat(repeats.get(number - 1).get()).isEqualTo(number + " " + text);
            waiting.put((long) number, text);
        }
        assertThat(parties.call(new Order(party, "id-1", "other")).get()).isEqualTo(Parties.REUSED);

        long added =
                Long.parseLong(parties.call(new Order(party, "new", "")).get().strip());
        waiting.put(added, "");
        assertThat(parties.call(new Notices(party)).get()).isEqualTo(waiting.tailMap(lastSeen + 1));
        assertThat(parties.call(new Seen(party, added)).get()).isTrue();
        assertThat(parties.call(new Notices(party)).get()).isEmpty();
        return added;
    }

    private static void assertRepeatsGetTheirFirstReplies(Node node, String group) throws Exception {
        var parcels = node.group(group, Parcels.CODEC);
        var repeats = LongStream.rangeClosed(1, Sample.VALUES)
                .mapToObj(number -> parcels.submit(Parcels.sample(number)))
                .toList();
        for (int number = 1; number <= Sample.VALUES; number++) {
            assertThat(repeats.get(number - 1).get())
                    .isEqualTo(new Accepted(number, Parcels.sample(number).label()));
        }
        assertThat(parcels.submit(new Ship("id-1", "other")).get()).isEqualTo(new IdReused());
    }

    private static long addAndDeliver(Sample sample, String group, long lastSent) throws Exception {
        var parcels = sample.firstNode().group(group, Parcels.CODEC);
        Ship added = new Ship("new", "tea");
        long number = ((Accepted) parcels.submit(added).get()).number();
        Map<Long, Ship> expected = new HashMap<>(Map.of(number, added));
        LongStream.rangeClosed(lastSent + 1, Sample.VALUES).forEach(old -> expected.put(old, Parcels.sample(old)));

        Map<Long, Ship> received = new ConcurrentHashMap<>();
        sample.nodes()
                .forEach(node -> Parcels.RELAY.start(node, group, (origin, each, ship) -> received.put(each, ship)));

        eventually("an empty outbox", () -> parcels.query(new Unsent()).join().equals(new Messages(Map.of())));
        assertThat(received).isEqualTo(expected);
        return number;
    }
}
