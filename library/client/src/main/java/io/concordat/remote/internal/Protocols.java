package io.concordat.remote.internal;

import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.files.ConfigRefused;
import io.concordat.platform.internal.Providers;
import io.concordat.protocol.ProtocolFactory;
import java.util.ServiceLoader;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The protocols on the class path, by name. */
public final class Protocols {
    private Protocols() {}

    public static SortedSet<String> names() {
        return new TreeSet<>(all().keySet());
    }

    /** Throws {@link ConfigRefused} with the names of all protocols if there is none with this name. */
    public static ProtocolFactory named(String name) {
        ProtocolFactory found = all().get(name);
        if (found == null) {
            throw ConfigRefused.usage(
                    "there is no protocol '" + name + "'",
                    "one of " + all().keySet()
                            + ", or another one whose jar is on the class path and lists it in META-INF/services/"
                            + ProtocolFactory.class.getName());
        }
        return found;
    }

    /** Checks settings that depend on each other. Throws {@link ConfigRefused}. */
    public static void checkSettings(String protocol, Settings settings) {
        String heartbeat = settings.text("raft.heartbeat-interval", "");
        if (!ProtocolTraits.of(protocol).trustsMembers() || heartbeat.isEmpty()) {
            return;
        }
        long election = settings.durationNanos("raft.election-timeout", "500ms");
        if (Units.durationNanos(heartbeat) > election / 2) {
            throw ConfigRefused.usage(
                    "raft.heartbeat-interval = '" + heartbeat + "' is too long",
                    "at most half of raft.election-timeout, so that one lost heartbeat causes no election");
        }
    }

    private static TreeMap<String, ProtocolFactory> all() {
        TreeMap<String, ProtocolFactory> found = new TreeMap<>();
        for (ProtocolFactory factory :
                Providers.find(Protocols.class, from -> ServiceLoader.load(ProtocolFactory.class, from))) {
            ProtocolFactory other = found.put(factory.name(), factory);
            if (other != null) {
                throw ConfigRefused.usage(
                        "protocol " + factory.name() + " is on the class path twice: " + location(other) + " and "
                                + location(factory),
                        "one factory for each name");
            }
        }
        // A tool that merges jars keeps one service file of a name by default, so only one protocol is listed there.
        found.computeIfAbsent("raft", name -> builtIn("io.concordat.raft.RaftFactory"));
        found.computeIfAbsent("pbft", name -> builtIn("io.concordat.pbft.PbftFactory"));
        return found;
    }

    /** Null if the program has excluded its artifact. */
    private static @Nullable ProtocolFactory builtIn(String className) {
        try {
            return Class.forName(className)
                    .asSubclass(ProtocolFactory.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static String location(ProtocolFactory factory) {
        var source = factory.getClass().getProtectionDomain().getCodeSource();
        return factory.getClass().getName() + (source == null ? "" : " in " + source.getLocation());
    }
}
