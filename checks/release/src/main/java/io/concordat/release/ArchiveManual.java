package io.concordat.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual, the pages of the modules and the examples for the archive. A link to a file that stays behind
 * becomes the path of that file, and the README tells how to install the archive instead of how to build a clone. The
 * build of {@code cli} runs this file as a source program, so it uses only the JDK.
 */
public final class ArchiveManual {
    private static final List<String> CONTENT = List.of("LICENSE", "docs", "examples");
    /** These work only inside a clone. */
    private static final List<String> LEFT_OUT = List.of("examples/pom.xml", "examples/run");

    private static final Pattern RUN_OF_EXAMPLE = Pattern.compile("`examples/run [^`]*`");

    /** A page at the top of the clone or of a module. */
    private static final Pattern PAGE = Pattern.compile("((library|checks)/)?((?!target/)[\\w-]+/)?[\\w-]+[.]md");

    private static final Pattern INSTALL_SECTION = Pattern.compile("(?ms)^(## Install[^\\n]*\\n).*?(?=^## )");
    private static final Pattern CODE_OR_LINK =
            Pattern.compile("(?ms)^```.*?^```|!?\\[([^\\[\\]]*)]\\((?!\\w+:)([^)#\\s]+)(?:#[^)]*)?\\)");

    private ArchiveManual() {}

    /** The arguments are the root of the clone, and the directory to replace with the copy. */
    public static void main(String[] arguments) throws IOException {
        copy(Path.of(arguments[0]).toAbsolutePath().normalize(), Path.of(arguments[1]));
    }

    static void copy(Path root, Path copy) throws IOException {
        if (Files.exists(copy)) {
            try (Stream<Path> old = Files.walk(copy)) {
                for (Path path : old.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        List<Path> files = content(root);
        for (Path file : files) {
            Path target = copy.resolve(file);
            Files.createDirectories(target.getParent());
            if (file.toString().endsWith(".md")) {
                String page = Files.readString(root.resolve(file));
                page = file.equals(Path.of("README.md")) ? withInstallationOfArchive(root, page) : page;
                page = RUN_OF_EXAMPLE.matcher(page).replaceAll("$0 in the source tree");
                Files.writeString(
                        target,
                        CODE_OR_LINK.matcher(page).replaceAll(m -> Matcher.quoteReplacement(relinked(m, file, files))));
            } else {
                Files.copy(root.resolve(file), target);
            }
        }
    }

    /** Paths relative to the root. */
    private static List<Path> content(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String top : CONTENT) {
            try (Stream<Path> all = Files.walk(root.resolve(top))) {
                all.filter(Files::isRegularFile)
                        .map(root::relativize)
                        .filter(file -> !LEFT_OUT.contains(file.toString()))
                        .filter(file -> !file.toString().contains("/target/"))
                        .forEach(files::add);
            }
        }
        try (Stream<Path> top = Files.walk(root, 3)) {
            top.map(root::relativize)
                    .filter(file -> PAGE.matcher(file.toString()).matches() && !files.contains(file))
                    .forEach(files::add);
        }
        return files;
    }

    private static String withInstallationOfArchive(Path root, String readme) throws IOException {
        Matcher section = INSTALL_SECTION.matcher(readme);
        if (!section.find()) {
            throw new IOException("README.md has no section whose heading begins with \"Install\"");
        }
        String installation = Files.readString(root.resolve("cli/src/archive/install.txt"));
        return readme.substring(0, section.end(1)) + installation + "\n" + readme.substring(section.end());
    }

    private static String relinked(MatchResult match, Path page, List<Path> files) {
        if (match.group(2) == null) {
            return match.group();
        }
        Path target = page.resolveSibling(match.group(2)).normalize();
        return files.stream().anyMatch(file -> file.startsWith(target))
                ? match.group()
                : match.group(1) + " (`" + target + "` in the source tree)";
    }
}
