package io.concordat.acceptance.operator;

import io.concordat.acceptance.operator.Procedure.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The set-up of a cluster, and the steps to perform on it. As text: {@code raft,disk away:1 set:7+key:0 back:0}. The
 * actions of one step overlap. Any step may be deleted, so a failing plan can be shrunk by hand.
 */
record Plan(Set<Option> setUp, List<List<Action>> steps) {
    enum Option {
        RAFT,
        PBFT,
        /** The bank begins on disk. */
        DISK,
        /** It has 18 MB, so that a store counts as large. */
        LARGE,
        SEGMENTS,
        HISTORY,
        /** A snapshot every 40 commands. */
        OFTEN,
        /** The first members' {@code data/stores} are links. */
        LINK,
        TLS
    }

    /** @param choice selects members and values */
    record Action(Procedure procedure, int choice) {
        @Override
        public String toString() {
            return word(procedure) + ":" + choice;
        }
    }

    /** Divisible by every small number, so that all members are chosen equally often. */
    private static final int CHOICES = 60;

    static Plan generate(long seed, int steps) {
        // The first numbers of Random are similar for neighbouring seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Set<Option> setUp = EnumSet.of(seed % 2 == 0 ? Option.PBFT : Option.RAFT);
        for (Option option : EnumSet.range(Option.DISK, Option.TLS)) {
            if (random.nextInt(option == Option.LINK || option == Option.TLS ? 4 : 2) == 0) {
                setUp.add(option);
            }
        }
        Deck circumstances = new Deck(random, Kind.CIRCUMSTANCE);
        Deck hosts = new Deck(random, Kind.HOSTS, Kind.NEW_CLUSTER);
        Deck commands = new Deck(random, Kind.COMMAND);
        List<List<Action>> all = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(3) > 0) {
                all.add(List.of(circumstances.deal()));
            }
            Action first = (random.nextInt(3) > 0 ? hosts : commands).deal();
            Action second = random.nextBoolean() ? commands.deal() : first;
            all.add(first.procedure().mayRunBeside(second.procedure()) ? List.of(first, second) : List.of(first));
        }
        return new Plan(setUp, all);
    }

    /** Shuffled cards reach every procedure sooner than dice would. */
    private static final class Deck {
        private final Random random;
        private final List<Procedure> cards;
        private final Deque<Procedure> left = new ArrayDeque<>();

        Deck(Random random, Kind... kinds) {
            this.random = random;
            cards = Arrays.stream(Procedure.values())
                    .filter(each -> List.of(kinds).contains(each.kind))
                    .flatMap(each -> Collections.nCopies(each.weight, each).stream())
                    .collect(Collectors.toCollection(ArrayList::new));
        }

        Action deal() {
            if (left.isEmpty()) {
                Collections.shuffle(cards, random);
                left.addAll(cards);
            }
            return new Action(left.remove(), random.nextInt(CHOICES));
        }
    }

    static Plan parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+", -1));
        Set<Option> setUp = EnumSet.noneOf(Option.class);
        Stream.of(words.get(0).split(",", -1)).forEach(word -> setUp.add(named(word, Option.values())));
        return new Plan(
                setUp,
                words.stream()
                        .skip(1)
                        .map(step -> Stream.of(step.split("\\+", -1))
                                .map(Plan::action)
                                .toList())
                        .toList());
    }

    private static Action action(String text) {
        if (!text.matches("[^:]*(:\\d{1,2})?")) {
            throw new IllegalArgumentException("expected PROCEDURE or PROCEDURE:0 to :99, not '" + text + "'");
        }
        String[] parts = text.split(":", -1);
        return new Action(named(parts[0], Procedure.values()), parts.length == 1 ? 0 : Integer.parseInt(parts[1]));
    }

    private static <T extends Enum<T>> T named(String word, T[] all) {
        return Stream.of(all)
                .filter(each -> word(each).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + word + "' is none of "
                        + Stream.of(all).map(Plan::word).toList()));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String text(List<Action> step) {
        return step.stream().map(Action::toString).collect(Collectors.joining("+"));
    }

    @Override
    public String toString() {
        return setUp.stream().map(Plan::word).collect(Collectors.joining(","))
                + steps.stream().map(step -> " " + text(step)).collect(Collectors.joining());
    }
}
