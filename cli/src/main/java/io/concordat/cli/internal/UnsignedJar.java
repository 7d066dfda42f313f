package io.concordat.cli.internal;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;

/**
 * Copies a jar without its signature. The JVM shares no class of a signed jar, and checking the signature of Bouncy
 * Castle at every start takes longer than most commands.
 */
public final class UnsignedJar {
    private UnsignedJar() {}

    /** Takes the signed jar and the file to write. */
    public static void main(String[] args) throws IOException {
        try (JarFile signed = new JarFile(args[0], false)) {
            Manifest manifest = new Manifest();
            manifest.getMainAttributes().putAll(signed.getManifest().getMainAttributes());
            try (JarOutputStream out =
                    new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(Path.of(args[1]))), manifest)) {
                out.setLevel(Deflater.NO_COMPRESSION);
                for (ZipEntry entry : Collections.list(signed.entries())) {
                    if (!entry.getName().matches("META-INF/[^/]+\\.(MF|SF|DSA|RSA|EC)")) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        try (InputStream content = signed.getInputStream(entry)) {
                            content.transferTo(out);
                        }
                    }
                }
            }
        }
    }
}
