package io.concordat.storage.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The files that belong to a data directory. The directory and its folders may be links to places that hold other
 * things too, so only Concordat's own names count there. No other link is followed.
 */
public final class DataFiles {
    private static final Pattern FOLDER = Pattern.compile("log(/segments)?|slots|snapshots(/\\d+)?|history");

    /** The folder of the node's durable stores. It is not listed, because they have their own checks and move whole. */
    public static final String STORES = "stores";

    private DataFiles() {}

    /** The files, links and folders below {@code data}, in order, and each folder before its content. */
    public static List<Path> below(Path data) throws IOException {
        return below(data, "");
    }

    /** The names of those that are not folders, relative to {@code data}. */
    public static List<String> names(Path data) throws IOException {
        return below(data).stream()
                .filter(file -> !Files.isDirectory(file))
                .map(file -> Volume.name(data, file))
                .toList();
    }

    private static List<Path> below(Path folder, String prefix) throws IOException {
        List<Path> all = new ArrayList<>();
        boolean linked = Files.isSymbolicLink(folder);
        for (Path entry : Volume.list(folder)) {
            String name = prefix + entry.getFileName();
            if (FOLDER.matcher(name).matches() && Files.isDirectory(entry)) {
                all.add(entry);
                all.addAll(below(entry, name + "/"));
            } else if (!name.equals(STORES)
                    && (!linked || StoredFile.named(name).isPresent())) {
                all.addAll(Volume.walk(entry));
            }
        }
        return all;
    }
}
