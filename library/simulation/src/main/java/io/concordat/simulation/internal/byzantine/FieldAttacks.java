package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.ByzantineBehaviour.Scope;
import io.concordat.simulation.internal.byzantine.MessageFields.Field;
import io.concordat.simulation.internal.byzantine.MessageFields.Sealing;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which fields of outgoing messages get another value. A change lasts for one message or for some seconds, and
 * goes to all receivers or to a part of them. Fields that were changed least in the present state of the sender come
 * first. One instance serves all starts of one process, so it can repeat values from before a restart. Thread-safe.
 *
 * <p>A sender that changes everything is soon ignored. So some seeds attack only a few kinds of messages, and some
 * leave signatures intact (swarm testing, Groce et al. 2012).
 */
public final class FieldAttacks {
    private static final long MILLI = 1_000_000;
    private static final int[] SHARES_PERCENT = {2, 10, 40};
    private static final int SELDOM = 50;
    private static final int KEPT_VALUES = 32;
    private static final int SAMPLED_PERCENT = 5;
    private static final int LONGEST_LIST = 2_000;
    /** A kind of message that was changed less often is changed more readily: some are rare. */
    private static final int FEW_CHANGES = 100;

    private static final int RARE_PERCENT = 50;

    /** More than the tables of a receiver usually hold. */
    private static final int FLOOD = 5_000;

    private static final int MAX_FLOODS = 2;
    private static final int FIELDS_PER_COPY = 8;
    private static final int MAX_ID_BYTES = 32;
    private static final double FOCUS = 0.25;
    /** After a change of these fields the sender cannot sign the message. */
    private static final Set<String> SIGNING = Set.of("signature", "signer", "clientKey", "payloadDigest");

    private final Scope scope;
    private final RandomSource random;
    /** How many messages begin a new attack. */
    private final int percent;

    private final boolean focused;
    private final boolean forges;
    /** It lets numbers drift, equally for all receivers, so that they find no contradiction. */
    private final boolean drifts;

    private int floods;
    private String state = "starting";

    private final TreeMap<String, SortedMap<String, Long>> counts = new TreeMap<>();
    private final Map<String, List<Object>> values = new HashMap<>();
    private final TreeMap<String, Target> targets = new TreeMap<>();

    /** One kind of message. It has its own random numbers, so it meets similar attacks when others are left out. */
    private final class Target {
        final RandomSource draw;
        final boolean attacked;
        final List<Object> earlier = new ArrayList<>();
        int changes;

        @Nullable
        Attack running;

        Target(String name) {
            draw = new SeededRandom(scope.seed() ^ name.hashCode());
            attacked = (draw.chance(FOCUS) || !focused) && scope.messages().test(name);
        }
    }

    /** The ways to change a value. What a way means depends on the type. */
    private enum Change {
        LESS,
        MORE,
        DOUBLED,
        /** A number that is greater by a power of two. */
        FURTHER,
        /** A number that grows twice as fast as it should. */
        RACING,
        /** The value with which the attack began. */
        STUCK,
        LARGEST,
        EMPTY,
        FLIPPED,
        /** A value that this field had before, in a message of any member. */
        EARLIER,
        /** Thousands of messages, each with another value. */
        MANY,
        /** The message is not sent. */
        WITHHELD
    }

    /** Which receivers an attack reaches. */
    private enum Reach {
        ALL,
        ODD,
        EVEN,
        /** All, each with a value of its own. */
        EACH
    }

    private record Attack(String path, @Nullable Object first, Change change, long seed, Reach reach, long until) {
        boolean reaches(int receiver) {
            return reach != (receiver % 2 == 0 ? Reach.ODD : Reach.EVEN);
        }
    }

    FieldAttacks(Scope scope) {
        this.scope = scope;
        this.random = new SeededRandom(scope.seed());
        this.percent = SHARES_PERCENT[random.below(SHARES_PERCENT.length)];
        this.focused = random.chance(0.4);
        this.forges = random.chance(0.5);
        this.drifts = random.chance(0.25);
    }

    /** The sender has this role from now on. */
    synchronized void state(String role) {
        state = role;
    }

    private Target target(Object message) {
        return targets.computeIfAbsent(MessageFields.name(message), Target::new);
    }

    /** Whether this kind of message is attacked in this run. If so, {@code action} is written to the trace. */
    synchronized boolean does(String action, Object message, int receiver) {
        boolean attacked = target(message).attacked;
        if (attacked) {
            scope.trace().accept(() -> to(receiver) + " " + action + " " + MessageFields.name(message));
        }
        return attacked;
    }

    private static String to(int receiver) {
        return receiver < 0 ? "to=client" : "to=" + receiver;
    }

    /** How often each field was changed, by the state of the sender. */
    synchronized SortedMap<String, SortedMap<String, Long>> counts() {
        TreeMap<String, SortedMap<String, Long>> copy = new TreeMap<>();
        counts.forEach((path, states) -> copy.put(path, new TreeMap<>(states)));
        return copy;
    }

    /** Stores some of the messages that the process sends or receives, and their values. */
    synchronized void sample(Object message) {
        List<Object> alike = target(message).earlier;
        if (alike.size() < KEPT_VALUES || random.below(100) < SAMPLED_PERCENT) {
            put(alike, message, KEPT_VALUES);
            for (Field field : MessageFields.of(message, random, Sealing.NONE)) {
                if (field.value() instanceof List<?> list && !list.isEmpty()) {
                    store(field.name(), list.get(random.below(list.size())));
                }
                if (field.value() != null) {
                    store(field.name(), field.value());
                }
            }
        }
    }

    private void store(String name, Object value) {
        List<Object> kept = values.computeIfAbsent(pool(value, name), p -> new ArrayList<>());
        if (value instanceof Bundle bundle) {
            // Each kind has its share, or commands and queries would displace all others.
            List<Object> alike = kept.stream()
                    .filter(other -> ((Bundle) other).kind() == bundle.kind())
                    .toList();
            if (alike.size() >= KEPT_VALUES / Bundle.Kind.values().length) {
                kept.remove(alike.get(random.below(alike.size())));
            }
        }
        put(kept, value, KEPT_VALUES);
    }

    /** Values can replace each other when they have the same type; numbers, flags and bytes also need the same name. */
    private static String pool(Object value, String name) {
        if (value instanceof List<?> list) {
            if (!list.isEmpty() && list.get(0) instanceof com.google.protobuf.MapEntry<?, ?>) {
                return "map " + name; // the entries of all maps have one class, whatever their values are
            }
            return "list of "
                    + (list.isEmpty() ? "nothing" : list.get(0).getClass().getName());
        }
        boolean plain = value instanceof Number || value instanceof Boolean || value instanceof Bytes;
        return value.getClass().getName() + (plain ? " " + name : "");
    }

    private static String pool(RecordComponent component) {
        Class<?> type = component.getType();
        if (component.getGenericType() instanceof ParameterizedType list) {
            return "list of " + list.getActualTypeArguments()[0].getTypeName();
        }
        boolean plain = type.isPrimitive() || type == Bytes.class;
        return MethodType.methodType(type).wrap().returnType().getName() + (plain ? " " + component.getName() : "");
    }

    /** A message of any kind of {@code type}, made of earlier values; null when that is not possible. */
    synchronized @Nullable Object invented(Class<?> type, Sealing sealing) {
        return MessageFields.invented(type, random, component -> earlier(component, sealing), sealing);
    }

    private @Nullable Object earlier(RecordComponent component, Sealing sealing) {
        Class<?> type = component.getType();
        List<Object> known = values.getOrDefault(pool(component), List.of());
        if (!known.isEmpty()) {
            return known.get(random.below(known.size()));
        }
        if (type == long.class) {
            return random.nextLong(1_000);
        } else if (type == int.class) {
            return random.below(10);
        } else if (type == boolean.class) {
            return random.chance(0.5);
        } else if (type == Bytes.class) {
            return Bytes.wrap(new byte[1 + random.below(100)]);
        }
        if (type == Hash.class) {
            return Hash.of(Bytes.EMPTY);
        } else if (component.getGenericType() instanceof ParameterizedType list) {
            Object element = invented((Class<?>) list.getActualTypeArguments()[0], sealing);
            return element == null ? null : List.of(element);
        }
        return invented(type, sealing);
    }

    private <T> void put(List<T> kept, T next, int most) {
        if (kept.size() < most) {
            kept.add(next);
        } else {
            kept.set(random.below(most), next);
        }
    }

    synchronized int below(int bound) {
        return random.below(bound);
    }

    /** For what is sent with everything else: true now and then. */
    synchronized boolean seldom() {
        return random.below(SELDOM) == 0;
    }

    /** A message of {@code type} from earlier in the run, perhaps from before a restart; null when there is none. */
    synchronized @Nullable Object earlierMessage(Class<?> type) {
        // By kind: most messages are votes.
        List<Object> kinds = targets.values().stream()
                .flatMap(target -> target.earlier.stream().limit(1))
                .filter(type::isInstance)
                .toList();
        return kinds.isEmpty() ? null : earlierLike(kinds.get(random.below(kinds.size())));
    }

    /** An earlier message of the same kind, or {@code example} when there is none. */
    synchronized Object earlierLike(Object example) {
        List<Object> alike = target(example).earlier;
        return alike.isEmpty() ? example : alike.get(random.below(alike.size()));
    }

    /**
     * The messages to send instead of {@code message}: itself, none, or copies with one field changed.
     *
     * @param now nanoseconds
     */
    synchronized List<Object> instead(Object message, int receiver, long now, Sealing sealing) {
        Target target = target(message);
        Attack running = target.running;
        if (running == null || now - running.until > 0) {
            boolean begins =
                    target.attacked && target.draw.below(100) < (target.changes < FEW_CHANGES ? RARE_PERCENT : percent);
            target.running = begins ? next(message, now, target.draw) : null;
        }
        Attack attack = target.running;
        return attack == null || !attack.reaches(receiver)
                ? List.of(message)
                : attacked(attack, message, receiver, sealing);
    }

    /** For a message that the adversary has invented: attacks of its own, whatever attack is running. */
    synchronized List<Object> changedOnce(Object message, int receiver, Sealing sealing) {
        RandomSource draw = target(message).draw;
        List<Object> copies = new ArrayList<>();
        // More copies of a message with many fields, so that each field has a similar chance.
        int attempts = draw.chance(0.5)
                ? 1 + MessageFields.of(message, draw, Sealing.NONE).size() / FIELDS_PER_COPY
                : 0;
        for (int attempt = 0; attempt < attempts; attempt++) {
            copies.addAll(attacked(next(message, 0, draw), message, receiver, sealing));
        }
        copies.removeIf(copy -> copy == message);
        return copies.isEmpty() ? List.of(message) : copies;
    }

    private List<Object> attacked(Attack attack, Object message, int receiver, Sealing sealing) {
        Target target = target(message);
        if (attack.change == Change.WITHHELD && does("withholds", message, receiver)) {
            return List.of();
        }
        List<Object> others = apply(attack, message, receiver, sealing);
        if (others.isEmpty()) {
            // This change has no meaning for the field. It must not keep other attacks waiting.
            target.running = attack == target.running && attack.change != Change.STUCK ? null : target.running;
            return List.of(message);
        }
        target.changes++;
        counts.computeIfAbsent(attack.path, path -> new TreeMap<>()).merge(state, 1L, Long::sum);
        scope.trace()
                .accept(() -> to(receiver) + " changes " + attack.path + ": "
                        + attack.change.name().toLowerCase(Locale.ROOT));
        return others;
    }

    private List<Object> apply(Attack attack, Object message, int receiver, Sealing sealing) {
        RandomSource draw = new SeededRandom(attack.seed + (attack.reach == Reach.EACH ? receiver : 0));
        List<Field> fields = MessageFields.of(message, draw, sealing);
        Field field = fields.stream()
                .filter(f -> f.path().equals(attack.path))
                .findFirst()
                .orElse(null);
        if (field == null) {
            return List.of();
        }
        if (attack.change == Change.MANY) {
            // Floods take long to simulate, and those of long messages take longest.
            boolean affordable =
                    focused && floods < MAX_FLOODS && fields.stream().noneMatch(f -> f.value() instanceof List);
            List<Object> flood = affordable ? variants(field, FLOOD) : List.of();
            floods += flood.isEmpty() ? 0 : 1;
            return flood;
        }
        Object other;
        if (attack.change == Change.RACING
                && attack.first instanceof Long first
                && field.value() instanceof Long value) {
            other = value + (value - first) + 1;
        } else {
            other = attack.change == Change.STUCK ? attack.first : changed(field, attack.change, draw, sealing);
        }
        // Not by identity: whether reflection returns cached numbers depends on how long the JVM has run.
        Object whole =
                Objects.equals(other, field.value()) ? null : field.change().apply(other);
        return whole == null || whole.equals(message) ? List.of() : List.of(whole);
    }

    private Attack next(Object message, long now, RandomSource draw) {
        List<Field> fields = new ArrayList<>(MessageFields.of(message, draw, Sealing.NONE));
        fields.removeIf(field -> !forges && SIGNING.contains(field.name()));
        if (fields.isEmpty()) {
            return new Attack("", null, Change.WITHHELD, 0, Reach.ALL, now);
        }
        Collections.shuffle(fields, new Random(draw.nextLong()));
        Field number = fields.stream()
                .filter(field -> field.value() instanceof Long value && value > 0)
                .findFirst()
                .orElse(null);
        if (drifts && number != null) {
            Change drift = draw.chance(0.5) ? Change.RACING : Change.STUCK;
            return new Attack(
                    number.path(),
                    number.value(),
                    drift,
                    draw.nextLong(),
                    Reach.ALL,
                    now + draw.between(200, 2_000) * MILLI);
        }
        if (draw.chance(0.5)) {
            // By type first: a message has many numbers and few lists. And the field that was changed least may be
            // impossible to change in this message.
            List<Class<?>> types =
                    fields.stream().<Class<?>>map(Field::type).distinct().toList();
            Class<?> type = types.get(draw.below(types.size()));
            fields.removeIf(field -> field.type() != type);
        }
        Field field = Collections.min(fields, Comparator.comparingLong(this::times));
        Change change = Change.values()[draw.below(Change.values().length)];
        change = change == Change.MANY && field.type() == List.class ? Change.LARGEST : change;
        Reach reach = Reach.values()[draw.below(Reach.values().length)];
        long lasts = draw.chance(0.5) ? 0 : draw.between(50, 3_000) * MILLI;
        return new Attack(field.path(), field.value(), change, draw.nextLong(), reach, now + lasts);
    }

    private long times(Field field) {
        SortedMap<String, Long> states = counts.get(field.path());
        return states == null ? 0 : states.getOrDefault(state, 0L);
    }

    /** The same object when this change has no meaning for the field. */
    private @Nullable Object changed(Field field, Change change, RandomSource draw, Sealing sealing) {
        Object value = field.value();
        if (change == Change.EMPTY && field.omittable()) {
            return null;
        }
        // The parts of a record are fields of their own. As a whole it can only be replaced.
        if (change == Change.EARLIER
                || value instanceof Bundle
                || (value instanceof Record && !(value instanceof Hash))) {
            List<Object> earlier =
                    value == null ? List.of() : values.getOrDefault(pool(value, field.name()), List.of());
            Object other = earlier.isEmpty() ? null : earlier.get(draw.below(earlier.size()));
            other = other == null && value != null ? invented(value.getClass(), sealing) : other;
            return other == null ? value : other;
        }
        if (value instanceof Long number) {
            return changed(number, change, draw.below(Long.SIZE - 1), Long.MAX_VALUE);
        } else if (value instanceof Integer number) {
            return (int) changed(number, change, draw.below(Integer.SIZE - 1), Integer.MAX_VALUE);
        } else if (value instanceof Double number) {
            return change == Change.LARGEST ? Double.NaN : -number - 1;
        } else if (value instanceof Boolean flag) {
            return !flag;
        } else if (value instanceof Hash) {
            return Hash.of(Bytes.wrap(new byte[] {(byte) draw.below(256)}));
        } else if (value instanceof Bytes bytes) {
            return changed(bytes, change, draw);
        } else if (value instanceof String text) {
            // The texts on which a receiver acts are error codes.
            String code = ErrorCode.values()[draw.below(ErrorCode.values().length)].name();
            return change == Change.EMPTY ? "" : change == Change.MORE ? text + "x" : code;
        } else if (value instanceof Enum<?> constant) {
            Object[] all = constant.getDeclaringClass().getEnumConstants();
            return all[(constant.ordinal() + 1 + draw.below(all.length - 1)) % all.length];
        } else if (value instanceof List<?> list) {
            List<Object> others = field.elements() == null
                    ? List.of()
                    : values.getOrDefault(field.elements().getTypeName(), List.of());
            boolean grows = change == Change.MORE || change == Change.DOUBLED || change == Change.LARGEST;
            List<?> some = list.isEmpty() && grows && !others.isEmpty()
                    ? List.of(others.get(draw.below(others.size())))
                    : list;
            return changed(some, change, draw, sealing);
        }
        return value;
    }

    private static long changed(long number, Change change, int bit, long largest) {
        return switch (change) {
            case LESS -> number - 1;
            case MORE -> number + 1;
            case DOUBLED -> number * 2;
            case FURTHER -> number + (1L << bit);
            case LARGEST -> largest;
            case FLIPPED -> -number;
            default -> 0;
        };
    }

    private static Bytes changed(Bytes bytes, Change change, RandomSource draw) {
        int length = bytes.length();
        if (length == 0 || change == Change.MORE) {
            return Bytes.concat(bytes, Bytes.wrap(new byte[] {1}));
        }
        return switch (change) {
            case LESS -> bytes.slice(0, length - 1);
            case DOUBLED, LARGEST -> Bytes.concat(bytes, bytes);
            case EMPTY -> Bytes.EMPTY;
            default -> {
                byte[] copy = bytes.toArray();
                copy[draw.below(length)] ^= (byte) (1 << draw.below(8));
                yield Bytes.wrap(copy);
            }
        };
    }

    private static List<?> changed(List<?> list, Change change, RandomSource draw, Sealing sealing) {
        List<@Nullable Object> other = new ArrayList<>(list);
        if (list.isEmpty() || change == Change.EMPTY) {
            return new ArrayList<>();
        }
        int at = draw.below(list.size());
        switch (change) {
            case LESS -> other.remove(at);
            case MORE -> other.add(list.get(at));
            case DOUBLED -> other.addAll(list);
            case LARGEST -> other.addAll(variants(list.get(at), draw, sealing));
            default -> Collections.reverse(other);
        }
        return other;
    }

    /** Very many elements that differ in one number, each with valid signatures of its own. */
    private static List<Object> variants(Object element, RandomSource draw, Sealing sealing) {
        List<Field> numbers = MessageFields.of(element, draw, sealing).stream()
                .filter(field -> field.value() instanceof Long)
                .toList();
        if (numbers.isEmpty()) {
            return Collections.nCopies(LONGEST_LIST, element);
        }
        return variants(numbers.get(draw.below(numbers.size())), LONGEST_LIST);
    }

    /** Messages with different values in {@code field}; none unless it is a number or an id. */
    private static List<Object> variants(Field field, int count) {
        List<Object> all = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Object variant = null;
            if (field.value() instanceof Long first) {
                variant = field.change().apply(first + i);
            } else if (field.value() instanceof Bytes id && id.length() >= 4 && id.length() <= MAX_ID_BYTES) {
                variant = field.change()
                        .apply(new ByteWriter(id.length())
                                .raw(id.slice(0, id.length() - 4))
                                .u32(i)
                                .toBytes());
            }
            if (variant != null) {
                all.add(variant);
            }
        }
        return all;
    }
}
