package io.concordat.platform.internal;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * One jar of a library that has several. Maven chooses a version for each jar, so they may not fit together. A program
 * can run for long before it reaches the code that fails, and may never reach it. So a clash is a warning at the start.
 */
public record LibraryJar(String artifact, String version) {
    private static final Pattern NAME =
            Pattern.compile(".*/([a-z][a-z0-9-]*)-(\\d{1,4}\\.\\d{1,4}(?:\\.\\w+)*)(?:-[^/]*)?\\.jar!");

    /** The jars that contain {@code resource}, as far as their file names have a version. */
    public static List<LibraryJar> containing(String resource, ClassLoader loader) {
        return loader.resources(resource)
                .map(url -> NAME.matcher(url.toString()))
                .filter(Matcher::lookingAt)
                .map(name -> new LibraryJar(name.group(1), name.group(2)))
                .distinct()
                .toList();
    }

    /** The second number of the version. */
    public int minor() {
        return Integer.parseInt(version.split("\\.", -1)[1]);
    }

    /** Warns that {@code jars} do not fit together, and prints the import of a BOM that aligns them. */
    public static void warnOfClash(List<LibraryJar> jars, String effect, String group, LibraryJar bom) {
        String warning = "These jars do not fit together: " + jars + ". " + effect
                + " Add this to the program's pom.xml:\n"
                + "<dependencyManagement><dependencies><dependency>\n  <groupId>"
                + group + "</groupId><artifactId>" + bom.artifact + "</artifactId><version>" + bom.version
                + "</version>\n  <type>pom</type><scope>import</scope>\n"
                + "</dependency></dependencies></dependencyManagement>";
        Logger log = LoggerFactory.getLogger(LibraryJar.class);
        if (log instanceof NOPLogger) {
            // A first program often has no logging yet.
            System.err.println("Concordat: " + warning);
        } else {
            log.warn("{}", warning);
        }
    }

    @Override
    public String toString() {
        return artifact + " " + version;
    }
}
