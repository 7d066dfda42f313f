package io.concordat.simulation.internal.plan;

import io.concordat.simulation.internal.cpu.CpuFault;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A list of faults as the command line writes it.
 *
 * @param named whether the list names changes, so that every seed has some. {@code all} leaves some seeds in epoch 0
 */
public record FaultSelection(
        Set<FaultKind> faults,
        Set<ChangeKind> changes,
        boolean named,
        CpuSelection cpu,
        GreySelection grey,
        Stops stops) {
    private static final String CHANGES = "changes";
    private static final String CPU = "cpu";
    private static final String GREY = "grey";

    /** @param named whether the list names them, so that every seed has them. {@code all} leaves most seeds without */
    public record CpuSelection(Set<CpuFault> faults, boolean named) {}

    /** @param named as for the CPUs */
    public record GreySelection(Set<GreyFault> faults, boolean named) {}

    /** Throws {@link IllegalArgumentException} for an unknown name. */
    public static FaultSelection parse(String text) {
        Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
        Set<ChangeKind> named = EnumSet.noneOf(ChangeKind.class);
        Set<CpuFault> cpu = EnumSet.noneOf(CpuFault.class);
        Set<GreyFault> grey = EnumSet.noneOf(GreyFault.class);
        List<String> words = text.equals("none")
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
        for (String word : words) {
            List<FaultKind> someFaults = FaultKind.ALL.stream()
                    .filter(kind -> word.equals("all") || word.equals(kind.word()))
                    .toList();
            List<ChangeKind> someChanges = Arrays.stream(ChangeKind.values())
                    .filter(kind -> word.equals(CHANGES) || word.equals(kind.word()))
                    .toList();
            List<CpuFault> ofCpus = Arrays.stream(CpuFault.values())
                    .filter(kind -> word.equals(CPU) || word.equals(kind.word()))
                    .toList();
            List<GreyFault> ofHosts = Arrays.stream(GreyFault.values())
                    .filter(kind -> word.equals(GREY) || word.equals(kind.word()))
                    .toList();
            if (someFaults.isEmpty()
                    && someChanges.isEmpty()
                    && ofCpus.isEmpty()
                    && ofHosts.isEmpty()
                    && !word.equals(Stops.WORD)) {
                throw new IllegalArgumentException("no fault is called '" + word + "'; there are " + names());
            }
            faults.addAll(someFaults);
            named.addAll(someChanges);
            cpu.addAll(ofCpus);
            grey.addAll(ofHosts);
        }
        boolean implied = named.isEmpty() && cpu.isEmpty() && words.contains("all");
        return new FaultSelection(
                inOrder(faults),
                implied ? EnumSet.allOf(ChangeKind.class) : named,
                !named.isEmpty(),
                new CpuSelection(implied ? EnumSet.allOf(CpuFault.class) : cpu, !cpu.isEmpty()),
                new GreySelection(
                        grey.isEmpty() && words.contains("all") ? EnumSet.allOf(GreyFault.class) : grey,
                        !grey.isEmpty()),
                words.contains(Stops.WORD) ? Stops.ALWAYS : words.contains("all") ? Stops.IN_SOME_SEEDS : Stops.NEVER);
    }

    private static String names() {
        return Stream.of(
                        FaultKind.ALL.stream().map(FaultKind::word),
                        Stream.of(Stops.WORD, GREY),
                        Arrays.stream(GreyFault.values()).map(GreyFault::word),
                        Stream.of(CPU),
                        Arrays.stream(CpuFault.values()).map(CpuFault::word),
                        Stream.of(CHANGES),
                        Arrays.stream(ChangeKind.values()).map(ChangeKind::word))
                .flatMap(words -> words)
                .collect(Collectors.joining(", "));
    }

    /** In the order of the enum, so that a set of kinds always draws the same faults. */
    public static Set<FaultKind> inOrder(Collection<FaultKind> kinds) {
        EnumSet<FaultKind> copy = EnumSet.noneOf(FaultKind.class);
        copy.addAll(kinds);
        return Collections.unmodifiableSet(copy);
    }
}
