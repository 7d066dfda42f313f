package io.concordat.acceptance.operator;

import io.concordat.Concordat;
import io.concordat.api.StateMachine;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The versions of the bank that the members' program contains, oldest first. */
final class Versions {
    record Version(int number, boolean onDisk) {
        Supplier<StateMachine> machine() {
            Supplier<StateMachine> inHeap = () -> new Bank(Integer.toString(number));
            return onDisk ? Concordat.onDisk(inHeap) : inHeap;
        }
    }

    private final List<Version> all = new CopyOnWriteArrayList<>();

    Versions(boolean onDisk) {
        all.add(new Version(1, onDisk));
    }

    List<Version> all() {
        return List.copyOf(all);
    }

    Version newest() {
        return all.get(all.size() - 1);
    }

    /** Either the same code on disk, or new code in the same place. */
    void add(boolean toDisk) {
        Version last = newest();
        all.add(
                toDisk && !last.onDisk()
                        ? new Version(last.number(), true)
                        : new Version(last.number() + 1, last.onDisk()));
    }

    void keepOnlyNewest() {
        all.retainAll(List.of(newest()));
    }

    /** Repeats an option such as "--machine bank" with the class of each version. */
    String each(String option) {
        return all.stream()
                .map(version -> " " + option + "=" + Bank.class.getName() + ":" + version.number())
                .distinct()
                .collect(Collectors.joining());
    }
}
