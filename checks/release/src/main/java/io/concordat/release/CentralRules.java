package io.concordat.release;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * What Maven Central demands of a bundle (central.sonatype.org/publish/requirements), as far as it can be checked
 * without Central. A published version cannot be replaced, so this also refuses jars without content, and dependencies
 * on our own artifacts that are not in the bundle.
 */
final class CentralRules {
    /** The algorithm for each extension. */
    static final Map<String, String> CHECKSUMS = Map.of(".md5", "MD5", ".sha1", "SHA-1", ".sha256", "SHA-256");

    private static final List<String> INHERITABLE = List.of(
            "description",
            "url",
            "licenses/license/name",
            "licenses/license/url",
            "developers/developer/name",
            "scm/url",
            "scm/connection",
            "scm/developerConnection");
    private static final Map<String, String> CONTENT =
            Map.of(".jar", ".class", "-sources.jar", ".java", "-javadoc.jar", "index.html");

    private final Map<String, byte[]> files;
    private final SigningKey key;
    private final Set<String> unexplained;
    private final List<String> violations = new ArrayList<>();

    private CentralRules(Map<String, byte[]> files, SigningKey key) {
        this.files = files;
        this.key = key;
        unexplained = new TreeSet<>(files.keySet());
    }

    /** @param files the content of a bundle, by path */
    static List<String> violations(Map<String, byte[]> files, SigningKey key) throws IOException {
        CentralRules rules = new CentralRules(files, key);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            if (file.getKey().endsWith(".pom")) {
                rules.component(Pom.parse(file.getValue()));
            }
        }
        rules.unexplained.forEach(path -> rules.violations.add(path + " belongs to no POM"));
        return rules.violations;
    }

    static byte[] checksum(String algorithm, byte[] content) {
        try {
            byte[] digest = MessageDigest.getInstance(algorithm).digest(content);
            return HexFormat.of().formatHex(digest).getBytes(StandardCharsets.US_ASCII);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void component(Pom pom) throws IOException {
        String stem = pom.stem();
        require(!pom.version().endsWith("-SNAPSHOT"), stem + " is a snapshot");
        require(!pom.text("name").isEmpty(), stem + ".pom has no name");
        byte[] parent = files.get(pom.stemOf(pom.text("parent/artifactId")) + ".pom");
        Pom inherited = parent == null ? pom : Pom.parse(parent);
        for (String path : INHERITABLE) {
            require(!(pom.text(path) + inherited.text(path)).isEmpty(), stem + ".pom has no " + path);
        }
        String ours = "[groupId='" + pom.groupId() + "' and not(scope='test')]/artifactId";
        for (String needed : pom.texts("parent" + ours + " | .//dependencies/dependency" + ours)) {
            require(files.containsKey(pom.stemOf(needed) + ".pom"), stem + " needs " + needed + ", which is missing");
        }
        signed(stem + ".pom");
        for (String ending : pom.jarEndings()) {
            byte[] jar = signed(stem + ending);
            String wanted = CONTENT.getOrDefault(ending, "");
            require(jar.length == 0 || contains(jar, wanted), stem + ending + " contains no " + wanted);
        }
    }

    private byte[] signed(String path) {
        byte[] content = file(path);
        require(key.verifies(content, file(path + ".asc")), path + " has no valid signature");
        CHECKSUMS.forEach((extension, algorithm) -> require(
                Arrays.equals(file(path + extension), checksum(algorithm, content)), path + extension + " is wrong"));
        return content;
    }

    private byte[] file(String path) {
        unexplained.remove(path);
        byte[] content = files.getOrDefault(path, new byte[0]);
        require(content.length > 0, path + " is missing");
        return content;
    }

    private static boolean contains(byte[] jar, String ending) throws IOException {
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(jar))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().endsWith(ending)) {
                    return true;
                }
            }
            return false;
        }
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }
}
