package io.concordat.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lets Maven choose the jars of programs, in a reactor with copies of our POMs. Nothing needs to be installed. */
final class Resolution {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> MODULES = List.of(
            "consensus-core",
            "library/records",
            "library/client-core",
            "engine",
            "raft",
            "pbft",
            "storage",
            "net",
            "library/services",
            "library/client",
            "library/node");

    private final Path reactor;

    /** @param programs the dependencies of each, in order: {@code group:artifact:version}, or a name such as node */
    Resolution(Path directory, Map<String, List<String>> programs) throws IOException, InterruptedException {
        reactor = directory.toRealPath();
        String parent = withoutBuild(ROOT);
        String version = parent.split("</?version>", 3)[1];
        String modules = Stream.concat(MODULES.stream(), programs.keySet().stream())
                .map(name -> "<module>" + name + "</module>")
                .collect(Collectors.joining());
        write("", parent.replaceFirst("(?s)<module>.*</module>", modules));
        for (String module : MODULES) {
            write(module, withoutBuild(ROOT.resolve(module)));
        }
        for (var program : programs.entrySet()) {
            String dependencies = program.getValue().stream()
                    .map(name -> name.contains(":") ? name : "io.concordat:concordat-" + name + ":" + version)
                    .map(name -> "<dependency>" + coordinates(name) + "</dependency>")
                    .collect(Collectors.joining());
            write(
                    program.getKey(),
                    "<project><modelVersion>4.0.0</modelVersion>" + coordinates("example:" + program.getKey() + ":1")
                            + "<dependencies>" + dependencies + "</dependencies></project>");
        }
        // After "compile", a module of the reactor resolves to its directory of classes.
        ProcessBuilder maven = new ProcessBuilder(
                "mvn",
                "-B",
                "-q",
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
                "-Dmdep.outputFile=path");
        maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC", String::concat);
        maven.environment().remove("MAVEN_PROJECTBASEDIR");
        String unused = outputOf(maven.directory(reactor.toFile()));
    }

    String classPath(String program) throws IOException {
        return Files.readString(reactor.resolve(program).resolve("path")).replace(reactor.toString(), ROOT.toString());
    }

    /** Runs a process that must succeed. */
    String outputOf(ProcessBuilder command) throws IOException, InterruptedException {
        Path log = reactor.resolve("output");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String withoutBuild(Path module) throws IOException {
        return Files.readString(module.resolve("pom.xml")).replaceAll("(?s)<(build|profiles)>.*?</\\1>", "");
    }

    private static String coordinates(String name) {
        return name.replaceFirst(
                "(.*):(.*):(.*)", "<groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>");
    }

    private void write(String module, String pom) throws IOException {
        Files.writeString(Files.createDirectories(reactor.resolve(module)).resolve("pom.xml"), pom);
    }
}
