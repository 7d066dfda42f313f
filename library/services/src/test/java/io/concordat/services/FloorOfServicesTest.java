package io.concordat.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which services get the floor when a group of a restored cluster changes. */
class FloorOfServicesTest {
    private final List<String> calls = new ArrayList<>();

    private record Noting(String name, String version, List<String> calls) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public void restored(long floor) {
            calls.add(name + " is new: " + floor);
        }

        @Override
        public void restoredBefore(long floor, String earlierVersion) {
            calls.add(name + " was " + earlierVersion + ": " + floor);
        }
    }

    private Services mounted(Map<String, String> versions) {
        TreeMap<String, StateMachine> machines = new TreeMap<>();
        versions.forEach((name, version) -> machines.put(name, new Noting(name, version, calls)));
        return new Services(machines);
    }

    @Test
    void anAddedServiceIsRestoredAndOneThatHasHadTheFloorIsNot() {
        String earlier = mounted(Map.of("block", "1", "ids", "1, with keys", "etcd", "1, 2"))
                .version();

        mounted(Map.of("block", "1", "ids", "2", "etcd", "1, 2", "lock", "1")).restoredBefore(7, earlier);

        assertThat(calls).containsExactlyInAnyOrder("lock is new: 7", "ids was 1, with keys: 7");
    }
}
