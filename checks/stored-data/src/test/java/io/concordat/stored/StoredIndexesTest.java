package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;
import static io.concordat.stored.StoredIdsAndOutboxTest.continueEachGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Node;
import io.concordat.cli.Ran;
import io.concordat.stored.Depot.BinsIn;
import io.concordat.stored.Depot.NumberBin;
import io.concordat.stored.Depot.Owned;
import io.concordat.stored.Depot.Show;
import io.concordat.stored.Depot.Unjam;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of release 0.15 keeps its indexes, its failed timers, its waiting messages and a tenant's limit. */
@Tag("slow")
class StoredIndexesTest {
    private static final List<String> GROUPS = List.of("depot", "stored-depot");
    private static final long LAST_SENT = 10;
    private static final long LAST_SENT_IN_BACKUP = 5;

    @TempDir
    Path directory;

    @Tag("smoke")
    @ParameterizedTest
    @ValueSource(strings = {"0.15/pbft-killed", "0.15/raft-stopped"})
    void aClusterKeepsEverythingAlsoThroughItsUpgrade(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();
            Node node = sample.firstNode();
            assertValues(node, directory);
            assertThat(sample.runAs("tenant", "limit take tenant").exits(0).object())
                    .containsEntry("remaining", 4L);

            sample.run("upgrade").exits(0);

            assertValues(node, directory);
            assertThat(sample.runAs("tenant", "limit take tenant").exits(0).object())
                    .containsEntry("remaining", 3L);
            numberTheLastBin(node);
            assertThat(continueEachGroup(sample, LAST_SENT)).containsOnly(Sample.VALUES + 1L);
            awaitCompleteIndexes(node);
            GROUPS.forEach(sample::awaitEqualStates);
            sample.parcelGroups().forEach(sample::awaitEqualStates);
            assertThat(sample.nodes()).noneMatch(each -> reports(each, "other-log"));
            sample.stop();
            sample.assertVerified();
        }
    }

    @Test
    void aGroupOfOneKeepsEverythingAndTriesItsFailedTimersAgain() throws Exception {
        try (Sample sample = new Sample("0.15/alone-killed", directory)) {
            Node node = sample.startAlone(builder -> builder.set("snapshot.every-commands", "30"));
            assertValues(node, directory);
            eventually("the warning", () -> reports(node, "timer-failed"));
            assertThat(reports(node, "other-log")).isFalse();

            numberTheLastBin(node);
            GROUPS.forEach(
                    group -> node.group(group, Depot.CODEC).call(new Unjam(1)).join());

            assertThat(continueEachGroup(sample, LAST_SENT)).allMatch(number -> number > Sample.VALUES);
            awaitCompleteIndexes(node);
            for (String group : GROUPS) {
                eventually("the timer", () -> show(node, group, 1).endsWith("status=SHIPPED] has none"));
            }
        }
    }

    @Test
    void aMemberThatHasWarnedOfAnotherLogStillServesAndWarns() throws Exception {
        try (Sample sample = new Sample("0.15/alone-older-log", directory)) {
            Node node = sample.startAlone(builder -> builder.set("snapshot.every-commands", "30"));

            assertValues(node, directory);
            assertThat(continueEachGroup(sample, LAST_SENT)).allMatch(number -> number > Sample.VALUES);
            assertThat(reports(node, "other-log")).isTrue();
        }
    }

    @Test
    void aBackupIsRestoredWithItsIndexesTimersAndMessages(@TempDir Path origin) throws Exception {
        Path backup = Sample.STORED.resolve("0.15/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        new Sample("0.15/pbft-killed", origin).close();
        try (Sample sample = new Sample("0.15/pbft", directory, backup)) {
            sample.startCluster();
            assertValues(sample.firstNode(), origin);

            numberTheLastBin(sample.firstNode());

            assertThat(continueEachGroup(sample, LAST_SENT_IN_BACKUP)).allMatch(number -> number > Sample.VALUES + 1);
            awaitCompleteIndexes(sample.firstNode());
        }
    }

    /** @param answers has a file for each group, with what release 0.15 answered for each item and each owner */
    private static void assertValues(Node node, Path answers) throws Exception {
        StoredDataTest.assertCounters(node);
        StoredDataTest.assertOrders(node);
        for (String group : GROUPS) {
            var depot = node.group(group, Depot.CODEC);
            Stream<String> items = IntStream.range(0, Sample.VALUES).mapToObj(item -> show(node, group, item));
            Stream<String> owners = IntStream.range(0, 4)
                    .mapToObj(owner ->
                            depot.call(new Owned("owner-" + owner)).join().toString());
            assertThat(Stream.concat(items, owners)).isEqualTo(Files.readAllLines(answers.resolve(group + ".txt")));
            assertThat(depot.call(new BinsIn(0)).get()).isEmpty();
        }
    }

    private static void numberTheLastBin(Node node) {
        GROUPS.forEach(
                group -> node.group(group, Depot.CODEC).call(new NumberBin()).join());
    }

    private static void awaitCompleteIndexes(Node node) {
        for (String group : GROUPS) {
            var depot = node.group(group, Depot.CODEC);
            eventually("the index", () -> depot.call(new BinsIn(0)).join().isPresent());
            assertThat(IntStream.range(0, Depot.AISLES)
                            .mapToObj(aisle -> depot.call(new BinsIn(aisle)).join()))
                    .containsOnly(Optional.of((long) Depot.BINS / Depot.AISLES));
        }
    }

    private static String show(Node node, String group, int item) {
        return node.group(group, Depot.CODEC).call(new Show("item-" + item)).join();
    }

    private static boolean reports(Node node, String code) {
        return node.conditions().stream().anyMatch(condition -> condition.code().equals(code));
    }
}
