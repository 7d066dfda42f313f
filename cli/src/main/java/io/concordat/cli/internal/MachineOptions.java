package io.concordat.cli.internal;

import io.concordat.api.KeyedStore;
import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.node.RocksDbStore;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The user's state machines, for the commands that need their code. */
public final class MachineOptions {
    @Option(
            names = "--classpath",
            paramLabel = "JARS",
            description = "Jars with services and state machines of your own, which the launcher adds to the"
                    + " class path.")
    @SuppressWarnings("UnusedVariable")
    private @Nullable String classPath;

    @Option(
            names = "--machine",
            paramLabel = "GROUP=CLASS",
            description = "The class of the state machine for one of your program's groups. It needs a"
                    + " constructor without parameters, or write CLASS:VERSION for one that takes the version."
                    + " Repeatable.")
    private List<String> machines = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "TYPE=CLASS",
            description = "As --machine, for all groups of a type. Repeatable.")
    private List<String> types = new ArrayList<>();

    /** Loads the classes. The key is the name of a group or a type. */
    public SortedMap<String, Supplier<StateMachine>> load() {
        return load(null);
    }

    /** With a {@code store}, a constructor may also take that. It gets null if it needs another class of store. */
    public SortedMap<String, Supplier<StateMachine>> load(@Nullable Supplier<? extends KeyedStore> store) {
        SortedMap<String, Supplier<StateMachine>> all = new TreeMap<>();
        for (String machine : machines) {
            int at = machine.indexOf('=');
            if (at < 1) {
                throw CommandFailed.usage("--machine " + machine + " names no group", "GROUP=CLASS");
            }
            all.merge(machine.substring(0, at), supplier(machine.substring(at + 1), store), MachineVersions::append);
        }
        for (String type : types) {
            int at = type.indexOf('=');
            if (at < 1) {
                throw CommandFailed.usage("--type " + type + " names no type", "TYPE=CLASS");
            }
            String name = type.substring(0, at);
            Supplier<StateMachine> ofType = supplier(type.substring(at + 1), store);
            all.merge(name, new MachineOfType(name, group -> ofType.get()), MachineVersions::append);
        }
        return all;
    }

    /** The one with the fewest parameters that takes the version if there is one, and otherwise at most a store. */
    private static Constructor<?> constructor(Class<?> type, boolean withVersion, boolean mayTakeStore)
            throws NoSuchMethodException {
        List<Class<?>> expected = withVersion ? List.of(String.class) : List.of();
        Set<Class<?>> stores = mayTakeStore ? Set.of(KeyedStore.class, RocksDbStore.class) : Set.of();
        return Arrays.stream(type.getDeclaredConstructors())
                .filter(each -> expected.equals(Arrays.stream(each.getParameterTypes())
                        .filter(parameter -> !stores.contains(parameter))
                        .toList()))
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow(() -> new NoSuchMethodException(type.getName() + (withVersion ? "(String)" : "()")));
    }

    private static @Nullable KeyedStore orNull(KeyedStore store, Class<?> parameter) {
        return parameter.isInstance(store) ? store : null;
    }

    private static Supplier<StateMachine> supplier(String name, @Nullable Supplier<? extends KeyedStore> store) {
        String[] classAndVersion = name.split(":", 2);
        Constructor<?> constructor;
        try {
            Class<?> type = Class.forName(
                            classAndVersion[0], true, Thread.currentThread().getContextClassLoader())
                    .asSubclass(StateMachine.class);
            constructor = constructor(type, classAndVersion.length > 1, store != null);
            constructor.setAccessible(true);
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw CommandFailed.usage(
                    "the state machine " + name + " cannot be loaded: " + e,
                    "the full name of a class in --classpath, which must also name its libraries. Unpack a Spring Boot"
                            + " jar with `jar xf`, and pass --classpath 'BOOT-INF/classes:BOOT-INF/lib/*'");
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            throw CommandFailed.usage(
                    "the state machine " + name + " cannot be loaded: " + e,
                    "a class in --classpath that implements StateMachine and has a constructor without parameters,"
                            + " or CLASS:VERSION if its constructor takes the version as a String. To recover a"
                            + " machine that needs more, such as its own store, use ClusterRecovery from Java");
        }
        return () -> {
            try {
                return (StateMachine) constructor.newInstance(Arrays.stream(constructor.getParameterTypes())
                        .map(parameter -> store == null || parameter == String.class
                                ? classAndVersion[1]
                                : orNull(store.get(), parameter))
                        .toArray());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the constructor of " + name + " has failed", e);
            }
        };
    }
}
