package io.concordat.config.internal;

import java.util.regex.Pattern;

/** The settings of a real node's process, ports and files. Simulated members and those in memory have none of these. */
public final class HostSettings {
    private static final Pattern KEYS = Pattern.compile("(disk|form|http|jvm|net|tls)\\..*|listen|signatures|tls"
            + "|log\\.(history|history-age|store|sync)"
            + "|etcd\\.(advertise|any-client|certificate|client-ca|key|listen|plain)");

    private HostSettings() {}

    public static boolean includes(String key) {
        return KEYS.matcher(key).matches();
    }
}
