package io.concordat.remote.internal.forming;

import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.net.internal.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One entry of a list of peers.
 *
 * @param name empty only in the list of a client
 * @param address the address of its port for nodes
 */
public record Peer(String name, HostAddress address) {
    private static final int MOST = 63;
    private static final int USUAL_PORT = 7400;
    private static final int LONGEST_LIST = 32 << 10;
    private static final String EXAMPLE = "NAME=HOST:PORT between commas, as in a=h1:7400,b=h2:7400,c=[fd00::3]:7400";

    /** Reads {@code NAME=HOST:PORT}; name and port may be missing. Throws {@link ConfigRefused}. */
    public static Peer parse(String text) {
        int equals = text.indexOf('=');
        String name = text.substring(0, Math.max(0, equals)).strip();
        if (equals >= 0 && !name.matches("[A-Za-z0-9._-]{1,64}")) {
            throw ConfigRefused.usage("'" + name + "' cannot be the name of a peer", "up to 64 letters, digits, . _ -");
        }
        HostAddress address;
        try {
            address = HostAddress.parse(text.substring(equals + 1), USUAL_PORT);
        } catch (ConfigRefused e) {
            throw ConfigRefused.usage("the peer '" + text.strip() + "': " + e.getMessage(), EXAMPLE);
        }
        if (address.port() < 1 || address.port() > 65_534) {
            throw ConfigRefused.usage(
                    "the peer '" + text.strip() + "' needs its port and the next one", "a port from 1 to 65534");
        }
        return new Peer(name, new HostAddress(address.host().toLowerCase(Locale.ROOT), address.port()));
    }

    /**
     * Refuses what a list may say, but its writer cannot have meant. For a new member: a cluster that exists may have
     * been formed with it.
     */
    public static void requireMeant(String list) {
        for (String entry : entries(list)) {
            String doubt = HostAddress.doubt(entry.substring(entry.indexOf('=') + 1));
            if (doubt != null) {
                throw ConfigRefused.usage("the peer " + doubt, EXAMPLE);
            }
        }
    }

    /** Commas, semicolons, spaces and line ends all separate. */
    private static List<String> entries(String list) {
        if (list.length() > LONGEST_LIST) {
            throw tooLong();
        }
        String plain = SavedText.withoutMark(list).replaceAll("[\\s\\h]+", " ").replaceAll(" ?= ?", "=");
        // Among names, a space separates only before the next name. So a host with a space is reported as one.
        return Stream.of(plain.split(plain.contains("=") ? "[,;]| (?=[^ ,;=]+=)" : "[,; ]", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    private static ConfigRefused tooLong() {
        return ConfigRefused.usage("the list of peers is too long", "at most " + MOST + " peers");
    }

    /** In the given order. Throws {@link ConfigRefused}. */
    public static List<Peer> parseList(String text) {
        List<String> entries = entries(text);
        if (entries.isEmpty()) {
            throw ConfigRefused.usage("the list of peers is empty", EXAMPLE);
        } else if (entries.size() > MOST) {
            throw tooLong();
        }
        List<Peer> peers = new ArrayList<>();
        for (String entry : entries) {
            Peer peer = parse(entry);
            peers.forEach(peer::requireApartFrom);
            peers.add(peer);
        }
        return List.copyOf(peers);
    }

    /** Throws {@link ConfigRefused} if both have one name, or share a port. */
    public void requireApartFrom(Peer other) {
        if (!name.isEmpty() && name.equals(other.name)) {
            throw ConfigRefused.usage(
                    "the name '" + name + "' stands for " + other.address + " and for " + address, "each name once");
        }
        if (address.host().equals(other.address.host()) && Math.abs(address.port() - other.address.port()) < 2) {
            throw ConfigRefused.usage(
                    "the peers " + other + " and " + this + " would share a port; each also uses the next one",
                    "different hosts, or ports 10 apart");
        }
    }

    @Override
    public String toString() {
        return name.isEmpty() ? address.toString() : name + "=" + address;
    }
}
