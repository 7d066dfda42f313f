package io.concordat.node.internal.jars;

import io.concordat.api.KeyedStore;
import io.concordat.api.StateMachine;
import io.concordat.change.internal.parts.GroupRegistry;
import io.concordat.files.ConfigRefused;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.node.RocksDbStore;
import io.concordat.text.internal.Thrown;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One version of a state machine, as {@code --machine} or {@code --type} names it. Refusals are {@link ConfigRefused}.
 *
 * @param name the name of the group or the type
 * @param code {@code CLASS} or {@code CLASS:VERSION}
 */
public record NamedMachine(String name, boolean isType, String code, boolean onDisk) {
    private static final int LONGEST = 1_000;

    /** Reads {@code NAME=CLASS[:VERSION][+disk]}. */
    public static NamedMachine parse(String text, boolean isType) {
        String option = option(isType);
        String form = isType ? "TYPE=CLASS" : "GROUP=CLASS";
        if (text.length() > LONGEST || text.chars().anyMatch(Character::isISOControl)) {
            throw ConfigRefused.usage(option + " has a control character, or over " + LONGEST + " characters", form);
        }
        int at = text.indexOf('=');
        if (at < 1) {
            throw ConfigRefused.usage(option + " " + text + " names no " + (isType ? "type" : "group"), form);
        }
        String name = text.substring(0, at);
        if (!GroupRegistry.isName(name)) {
            throw ConfigRefused.usage(option + " " + text + " has an invalid name; " + GroupRegistry.NAME_RULE, form);
        }
        String code = text.substring(at + 1);
        return new NamedMachine(name, isType, MachineOnDisk.ownVersion(code), code.endsWith(MachineOnDisk.SUFFIX));
    }

    private static String option(boolean isType) {
        return isType ? "--type" : "--machine";
    }

    String option() {
        return option(isType);
    }

    /** What {@link #parse} reads. */
    String text() {
        return name + "=" + code + (onDisk ? MachineOnDisk.SUFFIX : "");
    }

    NamedMachine inHeap() {
        return new NamedMachine(name, isType, code, false);
    }

    /** With a {@code store}, a constructor may also take that. It gets null if it needs another class of store. */
    Supplier<StateMachine> load(ClassLoader loader, @Nullable Supplier<? extends KeyedStore> store) {
        String[] classAndVersion = code.split(":", 2);
        Constructor<?> constructor = constructor(classAndVersion, loader, store != null);
        Supplier<StateMachine> inHeap = () -> {
            try {
                return (StateMachine) constructor.newInstance(Arrays.stream(constructor.getParameterTypes())
                        .map(parameter -> store == null || parameter == String.class
                                ? classAndVersion[1]
                                : orNull(store.get(), parameter))
                        .toArray());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the constructor of " + code + " has failed", e);
            }
        };
        Supplier<StateMachine> machines = onDisk ? () -> MachineOnDisk.unbound(inHeap.get()) : inHeap;
        return isType ? new MachineOfType(name, group -> machines.get()) : machines;
    }

    /** Runs the constructor once, because a node would report its failure without the name of the class. */
    void tryOut(ClassLoader loader) {
        try {
            StateMachine unused = load(loader, null).get();
        } catch (IllegalStateException e) {
            Throwable cause = e.getCause() instanceof InvocationTargetException call ? call.getCause() : null;
            throw refused(
                    "its constructor throws " + Thrown.describe(cause == null ? e : cause),
                    "a constructor that needs nothing of your own program, and its libraries in --classpath");
        }
    }

    private Constructor<?> constructor(String[] classAndVersion, ClassLoader loader, boolean mayTakeStore) {
        try {
            Class<?> type = Class.forName(classAndVersion[0], true, loader);
            if (!StateMachine.class.isAssignableFrom(type) || Modifier.isAbstract(type.getModifiers())) {
                throw refused(
                        Modifier.isAbstract(type.getModifiers()) ? "it is abstract" : "it is no StateMachine",
                        "a concrete class that extends RecordMachine or implements StateMachine");
            }
            Constructor<?> constructor = constructor(type, classAndVersion.length > 1, mayTakeStore);
            constructor.setAccessible(true);
            return constructor;
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw refused(
                    e.toString(),
                    "the full name of a class with its package, such as shop.Shop. --classpath must name its"
                            + " jar and its libraries");
        } catch (UnsupportedClassVersionError e) {
            throw refused(
                    e.toString(),
                    "a newer Java in JAVA_HOME, or classes compiled with --release "
                            + Runtime.version().feature());
        } catch (ExceptionInInitializerError e) {
            throw refused(
                    "its static initializer throws " + Thrown.describe(e.getCause() == null ? e : e.getCause()),
                    "a class that loads without your own program, as in a unit test");
        } catch (LinkageError | SecurityException e) {
            throw refused(e.toString(), "a jar that is built for this release, without signatures of other jars");
        }
    }

    /** The one with the fewest parameters that takes the version if there is one, and otherwise at most a store. */
    private Constructor<?> constructor(Class<?> type, boolean withVersion, boolean mayTakeStore) {
        List<Class<?>> expected = withVersion ? List.of(String.class) : List.of();
        Set<Class<?>> stores = mayTakeStore ? Set.of(KeyedStore.class, RocksDbStore.class) : Set.of();
        return Arrays.stream(type.getDeclaredConstructors())
                .filter(each -> expected.equals(Arrays.stream(each.getParameterTypes())
                        .filter(parameter -> !stores.contains(parameter))
                        .toList()))
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow(() -> refused(
                        "it has no constructor " + type.getSimpleName() + (withVersion ? "(String)" : "()"),
                        "a constructor without parameters, or CLASS:VERSION for one that takes the version as a String."
                                + " A nested class must be static. A machine that needs more, such as its own store,"
                                + " needs Java: Concordat.node hosts it, and ClusterRecovery recovers it"));
    }

    private static @Nullable KeyedStore orNull(KeyedStore store, Class<?> parameter) {
        return parameter.isInstance(store) ? store : null;
    }

    private ConfigRefused refused(String cause, String expected) {
        return ConfigRefused.usage("the state machine " + code + " cannot be loaded: " + cause, expected);
    }
}
