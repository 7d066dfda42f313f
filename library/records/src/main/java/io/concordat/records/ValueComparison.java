package io.concordat.records;

import io.concordat.bytes.Bytes;
import java.lang.reflect.Field;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Compares a value with its decoded copy. {@code equals} is not enough: arrays and many classes lack it. */
final class ValueComparison {
    private static final PerClass<List<Field>> FIELDS = new PerClass<>(Classes::valueFields);

    /** The objects that are being compared. Back references form cycles. */
    private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

    @Nullable
    Difference compare(@Nullable Object given, @Nullable Object read) {
        if (given == null || read == null) {
            return unless(given == null && read == null, given, read);
        }
        if (given instanceof Set<?> a) {
            return read instanceof Set<?> b && a.size() == b.size() ? unordered(a, b) : new Difference("", given, read);
        }
        if (given instanceof Map<?, ?> a && read instanceof Map<?, ?> b) {
            return a.size() == b.size() ? maps(a, b) : new Difference("", given, read);
        }
        if (given instanceof Collection<?> a && read instanceof Collection<?> b) {
            return a.size() == b.size() ? ordered(a, b) : new Difference("", given, read);
        }
        if (given instanceof Object[] a && read instanceof Object[] b) {
            return compare(Arrays.asList(a), Arrays.asList(b));
        }
        if (given instanceof Optional<?> a && read instanceof Optional<?> b) {
            return compare(a.orElse(null), b.orElse(null));
        }
        if (given instanceof AtomicReference<?> a && read instanceof AtomicReference<?> b) {
            return compare(a.get(), b.get());
        }
        if (given instanceof Map.Entry<?, ?> a && read instanceof Map.Entry<?, ?> b) {
            return ordered(Arrays.asList(a.getKey(), a.getValue()), Arrays.asList(b.getKey(), b.getValue()));
        }
        Class<?> type = given.getClass();
        if (type != read.getClass() || type.isArray() || given instanceof Enum || given instanceof Bytes) {
            return unless(Objects.deepEquals(given, read), given, read);
        }
        return Classes.inJdk(type) ? unless(sameInJdk(given, read), given, read) : fields(given, read);
    }

    private static boolean sameInJdk(Object given, Object read) {
        // The equals of a URL asks DNS, and that of a Calendar depends on the locale.
        if (given instanceof URL) {
            return given.toString().equals(read.toString());
        }
        if (given instanceof Calendar a && read instanceof Calendar b) {
            return a.compareTo(b) == 0 && a.getTimeZone().hasSameRules(b.getTimeZone());
        }
        return given.equals(read)
                || (!Classes.hasEquals(given.getClass()) && given.toString().equals(read.toString()));
    }

    private @Nullable Difference fields(Object given, Object read) {
        if (!open.add(given)) {
            return null;
        }
        try {
            for (Field field : FIELDS.get(given.getClass())) {
                Difference difference = compare(field.get(given), field.get(read));
                if (difference != null) {
                    // A class may leave a field, such as a cache, out of its value.
                    return given.equals(read) ? null : difference.below("." + field.getName());
                }
            }
            return null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a field that was opened cannot be read", e);
        } finally {
            open.remove(given);
        }
    }

    private @Nullable Difference ordered(Collection<?> given, Collection<?> read) {
        Iterator<?> copies = read.iterator();
        int index = 0;
        for (Object element : given) {
            Difference difference = compare(element, copies.next());
            if (difference != null) {
                return difference.below("[" + index + "]");
            }
            index++;
        }
        return null;
    }

    private @Nullable Difference maps(Map<?, ?> given, Map<?, ?> read) {
        if (!read.keySet().containsAll(given.keySet())) {
            return unordered(given.entrySet(), read.entrySet());
        }
        for (Map.Entry<?, ?> entry : given.entrySet()) {
            Difference difference = compare(entry.getValue(), read.get(entry.getKey()));
            if (difference != null) {
                return difference.below("[" + entry.getKey() + "]");
            }
        }
        return null;
    }

    /** Elements without {@code equals} are searched one by one. */
    private @Nullable Difference unordered(Set<?> given, Set<?> read) {
        if (read.containsAll(given)) {
            return null;
        }
        List<?> unmatched = new ArrayList<>(read);
        for (Object element : given) {
            Difference difference = null;
            for (Iterator<?> copies = unmatched.iterator(); copies.hasNext(); ) {
                difference = compare(element, copies.next());
                if (difference == null) {
                    copies.remove();
                    break;
                }
            }
            if (difference != null) {
                return difference.below("[]");
            }
        }
        return null;
    }

    private static @Nullable Difference unless(boolean same, @Nullable Object given, @Nullable Object read) {
        return same ? null : new Difference("", given, read);
    }
}
