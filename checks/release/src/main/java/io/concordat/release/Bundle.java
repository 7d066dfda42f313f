package io.concordat.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs the POMs and jars of a built clone as the bundle that Maven Central's portal accepts: a zip file in the layout
 * of a repository, with a signature and checksums beside every file. It opens no connection. Maven's plugins for
 * signing and deploying could write these files, but they check neither {@link CentralRules} nor, without GnuPG,
 * whether the key may sign.
 */
public final class Bundle {
    private Bundle() {}

    /** The arguments are the root of the clone, the file of the key, and the directory for the bundle. */
    public static void main(String[] arguments) {
        try {
            String passphrase = System.getenv().getOrDefault("CONCORDAT_SIGNING_PASSPHRASE", "");
            SigningKey key = SigningKey.read(Files.readAllBytes(Path.of(arguments[1])), passphrase);
            Path bundle = write(Path.of(arguments[0]), key, Path.of(arguments[2]));
            System.err.println("signed with the key " + key.fingerprint());
            System.out.println(bundle);
        } catch (IOException e) {
            System.err.println("no bundle was written: " + e);
            System.exit(1);
        }
    }

    /** The directories of the parent POM and of all modules that do not set {@code maven.deploy.skip}. */
    static List<Path> published(Path root) throws IOException {
        List<Path> modules = new ArrayList<>(List.of(root));
        for (String name : pom(root).texts("modules/module")) {
            if (!pom(root.resolve(name)).text("properties/maven.deploy.skip").equals("true")) {
                modules.add(root.resolve(name));
            }
        }
        return modules;
    }

    static Pom pom(Path module) throws IOException {
        return Pom.parse(Files.readAllBytes(module.resolve("pom.xml")));
    }

    /** Writes nothing when the bundle would break a rule. */
    static Path write(Path root, SigningKey key, Path directory) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (Path module : published(root)) {
            Pom pom = pom(module);
            add(files, pom.stem() + ".pom", module.resolve("pom.xml"), key);
            for (String ending : pom.jarEndings()) {
                String name = pom.text("artifactId") + "-" + pom.version() + ending;
                add(files, pom.stem() + ending, module.resolve("target").resolve(name), key);
            }
        }
        List<String> violations = CentralRules.violations(files, key);
        if (!violations.isEmpty()) {
            throw new IOException("Maven Central would refuse it:\n  " + String.join("\n  ", violations));
        }
        Path bundle = Files.createDirectories(directory)
                .resolve("concordat-" + pom(root).version() + "-bundle.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(bundle))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        }
        return bundle;
    }

    private static void add(Map<String, byte[]> files, String path, Path source, SigningKey key) throws IOException {
        byte[] content = Files.readAllBytes(source);
        files.put(path, content);
        files.put(path + ".asc", key.sign(content));
        CentralRules.CHECKSUMS.forEach(
                (extension, algorithm) -> files.put(path + extension, CentralRules.checksum(algorithm, content)));
    }
}
