package io.concordat.cli.check;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/** The system properties with which another JVM reaches the network as the user has configured it. */
final class DownloadProperties {
    private DownloadProperties() {}

    /** Java ignores the variables that most tools take their proxy from. Its own properties take precedence. */
    static Properties of(Properties system, Map<String, String> environment) {
        Properties all = new Properties();
        String proxy = environment.getOrDefault("https_proxy", environment.getOrDefault("HTTPS_PROXY", ""));
        if (!system.containsKey("https.proxyHost") && addProxy(all, proxy.strip())) {
            String direct = environment.getOrDefault("no_proxy", environment.getOrDefault("NO_PROXY", ""));
            all.setProperty("http.nonProxyHosts", patterns("localhost," + direct));
        }
        system.stringPropertyNames().stream()
                .filter(name -> name.matches("(https?\\.|socks|javax?\\.net\\.).*"))
                .forEach(name -> all.setProperty(name, system.getProperty(name)));
        return all;
    }

    /** False for anything but an HTTP proxy. Other tools share the variable, so that is no error. */
    private static boolean addProxy(Properties all, String proxy) {
        try {
            URI uri = new URI(proxy.contains("://") ? proxy : "http://" + proxy);
            if (uri.getHost() == null || !"http".equals(uri.getScheme())) {
                return false;
            }
            all.setProperty("https.proxyHost", uri.getHost());
            all.setProperty("https.proxyPort", Integer.toString(uri.getPort() < 0 ? 80 : uri.getPort()));
            return true;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** A name in no_proxy includes its subdomains. */
    private static String patterns(String names) {
        return Arrays.stream(names.split("[,\\s]+"))
                .map(name -> name.replaceFirst("^\\*?\\.", ""))
                .map(name -> name + "|*." + name)
                .collect(Collectors.joining("|"));
    }
}
