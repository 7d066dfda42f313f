package io.concordat.files;

import java.net.IDN;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A host and a port, as people write them. Names are not looked up.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets
 */
public record HostAddress(String host, int port) {
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,9})");
    private static final Pattern IPV6_AND_PORT = Pattern.compile("([^\\[]*:.*):([1-9]\\d{3})");
    private static final Pattern NAME = Pattern.compile("\\w[\\w-]{0,62}(\\.\\w[\\w-]{0,62})*\\.?");
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final int LONGEST_NAME = 254;

    /** Reads {@code HOST}, {@code HOST:PORT} or {@code [IPV6]:PORT}. Throws {@link ConfigRefused}. */
    public static HostAddress parse(String text, int defaultPort) {
        Matcher withPort = WITH_PORT.matcher(text.strip());
        boolean hasPort = withPort.matches();
        String host = hasPort ? withPort.group(1) : text.strip();
        int port = hasPort ? Integer.parseInt(withPort.group(2)) : defaultPort;
        try {
            if (host.contains(":")) {
                String bare = host.replaceFirst("^\\[(.*)]$", "$1");
                // URI checks the syntax of the address, but refuses some names of interfaces.
                String literal = "[" + bare.replaceFirst("%[\\w.-]+$", "") + "]";
                if (literal.equals(URI.create("//" + literal).getHost())) {
                    return new HostAddress(bare, port);
                }
            } else if (host.length() <= LONGEST_NAME) {
                String name = IDN.toASCII(host);
                if (name.matches("[\\d.]+")
                        ? name.matches(OCTET + "(\\." + OCTET + "){3}")
                        : NAME.matcher(name).matches()) {
                    return new HostAddress(name, port);
                }
            }
        } catch (IllegalArgumentException e) {
            throw refused(text);
        }
        throw refused(text);
    }

    /** Why {@code text}, which {@link #parse} accepts, is no address at which others reach a new member; else null. */
    public static @Nullable String doubt(String text) {
        String given = text.strip();
        String host = parse(given, 0).host();
        if (host.matches("[0.:]+")) {
            return "'" + given + "' names no machine. Give the address at which the others reach it, and set listen="
                    + host + " to bind all addresses";
        }
        Matcher bare = IPV6_AND_PORT.matcher(given);
        return bare.matches() && isHost(bare.group(1))
                ? "'" + given + "' is ambiguous. Write [" + bare.group(1) + "]:" + bare.group(2)
                        + " for an address and its port, or [" + given + "] for an address alone"
                : null;
    }

    private static boolean isHost(String text) {
        try {
            return !parse(text, 0).host().isEmpty();
        } catch (ConfigRefused e) {
            return false;
        }
    }

    private static ConfigRefused refused(String text) {
        return ConfigRefused.usage(
                text.isBlank() ? "a host is empty" : "'" + text + "' is not a host",
                "hosts between commas, as in --host n1.example,10.0.0.2:7400,[fd00::3]:7400");
    }

    @Override
    public String toString() {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
