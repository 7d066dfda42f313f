package io.concordat.records;

import com.fasterxml.jackson.core.Version;
import io.concordat.platform.internal.LibraryJar;
import java.util.ArrayList;
import java.util.List;

/** The jars of Jackson that the program's build has chosen. Each works with newer versions of those that it uses. */
final class JacksonJars {
    private static final int DEFAULT_CBOR_MINOR = 18;
    private static final LibraryJar CORE = jar(com.fasterxml.jackson.core.json.PackageVersion.VERSION);
    private static final LibraryJar DATABIND = jar(com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION);
    private static final LibraryJar CBOR = jar(com.fasterxml.jackson.dataformat.cbor.PackageVersion.VERSION);

    private JacksonJars() {}

    /** Plain records bypass Jackson, so a clash would otherwise first show in an unusual command, on every member. */
    static void warnOfClash() {
        List<LibraryJar> used = new ArrayList<>(List.of(CORE));
        LibraryJar.containing("com/fasterxml/jackson/annotation/JsonProperty.class", JacksonJars.class.getClassLoader())
                .stream()
                .findFirst()
                .filter(jar -> jar.artifact().equals("jackson-annotations"))
                .ifPresent(used::add);
        if (CBOR.minor() > CORE.minor() || used.stream().anyMatch(jar -> DATABIND.minor() > jar.minor())) {
            used.addAll(List.of(DATABIND, CBOR));
            LibraryJar.warnOfClash(
                    used,
                    "RecordCodec may fail, and then a single command stops every member until the jars are corrected.",
                    "com.fasterxml.jackson",
                    new LibraryJar("jackson-bom", DATABIND.version()));
        }
    }

    /** Whether the CBOR module is the older one that Concordat brings, and not one of the program's choice. */
    static boolean hasDefaultCbor() {
        return CBOR.minor() == DEFAULT_CBOR_MINOR && CORE.minor() > CBOR.minor();
    }

    private static LibraryJar jar(Version version) {
        return new LibraryJar(version.getArtifactId(), version.toString());
    }
}
