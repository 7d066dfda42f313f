package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModulePathTest {
    private static final String PROGRAM =
            """
            package app;
            import java.util.*;
            public class Main implements java.util.concurrent.Callable<Boolean> {
                private sealed interface Request {}
                private enum Extra { MEAL {}, WIFI }
                private record Book(Set<Extra> extras, Optional<java.time.Year> year, String card) implements Request {
                    public String card() { return "****"; }
                }
                public Boolean call() throws Exception {
                    var codec = io.concordat.records.RecordCodec.of(Request.class);
                    var book = new Book(Set.of(Extra.values()), Optional.of(java.time.Year.of(2000)), "1234");
                    return codec.decode(codec.encode(book)).equals(book);
                }
            }
            """;

    /** Each module has a class loader of its own, and none is the context class loader. */
    @Test
    void aModuleOpensItsRecordsToJacksonOnly(@TempDir Path directory) throws Exception {
        Path descriptor = Files.writeString(
                directory.resolve("module-info.java"),
                "module app { requires io.concordat.records; exports app; "
                        + "opens app to com.fasterxml.jackson.databind; }");
        Path source = Files.writeString(directory.resolve("Main.java"), PROGRAM);
        Path classes = directory.resolve("classes");
        List<String> modules = Arrays.stream(
                        System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> Files.exists(Path.of(entry, "module-info.class"))
                        || entry.matches(".*(concordat-|jackson|bcprov|protobuf|slf4j-api|jspecify)"
                                + "[^/\\\\]*(?<!tests)\\.jar"))
                .toList();
        int exit = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "-proc:none",
                        "-p",
                        String.join(File.pathSeparator, modules),
                        "-d",
                        classes.toString(),
                        descriptor.toString(),
                        source.toString());
        assertThat(exit).isZero();

        ModuleFinder finder = ModuleFinder.of(
                Stream.concat(Stream.of(classes), modules.stream().map(Path::of))
                        .toArray(Path[]::new));
        Configuration resolved = ModuleLayer.boot().configuration().resolve(finder, ModuleFinder.of(), Set.of("app"));
        ModuleLayer layer =
                ModuleLayer.boot().defineModulesWithManyLoaders(resolved, ClassLoader.getPlatformClassLoader());
        Callable<?> main = layer.findLoader("app")
                .loadClass("app.Main")
                .asSubclass(Callable.class)
                .getConstructor()
                .newInstance();
        assertThat(main.call()).isEqualTo(true);
    }
}
