package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.Loopback;
import io.concordat.benchmark.load.ShopLoad;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts the nodes and the client process of one system, in a directory and on ports of its own. */
final class Launch {
    private static final String NO_ROTATION = "--set=pbft.rotation-interval=off";

    /** The suite of snapshots would otherwise wait for minutes. Both values mean about 100,000 writes of orders. */
    private static final List<String> FREQUENT_SNAPSHOTS = List.of("snapshot.every-commands=100000");

    private static final int FREQUENT_SNAPSHOT_BYTES = 20 << 20;

    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");
    private static final Pattern READY = Pattern.compile("^ready", Pattern.MULTILINE);
    private static final Duration LONGEST_START = Duration.ofMinutes(2);
    private static final int ACCOUNTS_IN_HEAP = 100_000;

    /** Hessian, with which SOFAJRaft's RPC encodes requests, reads the fields of JDK classes. */
    private static final List<String> HESSIAN = Stream.of("lang", "lang.reflect", "math", "util", "util.concurrent")
            .map(name -> "--add-opens=java.base/java." + name + "=ALL-UNNAMED")
            .toList();

    /** With the defaults, Bolt may refuse some of 1,024 outstanding requests. */
    private static final List<String> BOLT = List.of(
            "-Dbolt.tp.queue=100000",
            "-Dbolt.channel_write_buf_low_water_mark=" + (32 << 20),
            "-Dbolt.channel_write_buf_high_water_mark=" + (64 << 20));

    private final Contender system;
    private final Children children = new Children();
    private final Path directory;
    private final int port;
    private final Plan plan;
    private final Suite suite;
    private final int connections;
    private final List<Process> nodes = new ArrayList<>();

    Launch(Contender system, int port, Plan plan, Path directory) {
        this.system = system;
        this.directory = directory;
        this.port = port;
        this.plan = plan;
        this.suite = plan.suite();
        this.connections = plan.connections();
    }

    /** Returns when each connection, or each embedded group, has had a reply. */
    RunningSystem start() throws IOException, InterruptedException {
        try {
            requireFreePorts();
            Files.createDirectories(directory);
            List<Process> clients = List.of();
            if (!suite.embeds() || system == Contender.POSTGRES) {
                clients = List.of(nodesAndClient());
            } else if (suite == Suite.LARGE) {
                loneMember();
            } else {
                ledgers();
            }
            RunningSystem running = RunningSystem.whenReady(system, children, nodes, clients);
            if (system == Contender.JGROUPS && suite.embeds()) {
                // The third member has missed the first writes, and the leader resends only in idle seconds.
                TimeUnit.SECONDS.sleep(5);
            }
            if (suite.embeds()) {
                running.fill();
            }
            return running;
        } catch (IOException e) {
            children.kill();
            throw e;
        }
    }

    private Process nodesAndClient() throws IOException, InterruptedException {
        String segments = "--set=log.store=segments";
        return switch (system) {
            case DEFAULT, NO_READERS, HEAP -> concordat("program");
            case SEGMENTS -> concordat("program", segments);
            case INSECURE -> concordat("program", segments, "--insecure");
            case PBFT -> concordat("program", "--protocol=pbft", "--nodes=4");
            case PBFT_FIXED -> concordat("program", "--protocol=pbft", "--nodes=4", NO_ROTATION);
            case OLD -> concordat("old");
            case OLD_PBFT -> concordat("old", "--protocol=pbft", "--nodes=4");
            case JGROUPS -> jgroups();
            case JRAFT -> peer("jraft", "Jraft");
            case ETCD -> etcd();
            case POSTGRES -> postgres();
            case ZOOKEEPER -> peer("zookeeper", "Zookeeper");
        };
    }

    private void ledgers() throws IOException, InterruptedException {
        switch (system) {
            case DEFAULT -> raftLedgers("library", suite == Suite.SNAPSHOT ? FREQUENT_SNAPSHOTS : List.of());
            case OLD -> raftLedgers("old-library", List.of());
            case PBFT -> pbftLedgers("program", "library");
            case PBFT_FIXED -> pbftLedgers("program", "library", NO_ROTATION);
            case OLD_PBFT -> pbftLedgers("old", "old-library");
            case JGROUPS -> {
                for (int member = 0; member < 3; member++) {
                    awaitReady(ledger(classPath("jgroups"), "jgroups.Jgroups", member, place(member)), member);
                }
            }
            case JRAFT -> {
                for (int member = 0; member < 3; member++) {
                    ledger(classPath("jraft"), "jraft.Jraft", member, place(member));
                }
            }
            default -> throw new IOException(system.label + " has no embedded ledger");
        }
    }

    private void loneMember() throws IOException, InterruptedException {
        Path home = directory.resolve("node-0");
        if (system != Contender.HEAP) {
            FilledStore.copyTo(home, original -> finish(largeProgram("fill", original), "fill"));
        }
        String name = (system == Contender.OLD ? Contender.DEFAULT : system).option();
        nodes.add(children.start(largeProgram(name, home).redirectError(log("node-0"))));
    }

    private ProcessBuilder largeProgram(String name, Path home) throws IOException {
        // The older release may be unable to open a store that this one has filled.
        boolean old = name.equals("fill") ? plan.systems().contains(Contender.OLD) : system == Contender.OLD;
        String classPath = Plan.text(old ? "old-library" : "library") + File.pathSeparator + classPath("ledger");
        return command(
                java(List.of("-Xmx1g"), classPath, "ledger.ConcordatLarge"),
                List.of(name, home.toString(), Plan.text("base-port"), Long.toString(plan.oldIds())));
    }

    /** The members form their cluster from a list of peers and a secret, as in the project's README. */
    private void raftLedgers(String library, List<String> settings) throws IOException {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        Path secret = directory.resolve("secret");
        Files.createFile(secret, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, HexFormat.of().formatHex(random));
        String peers = IntStream.range(0, 3)
                .mapToObj(member -> "node-" + member + "=" + Loopback.at(port + 10 * member))
                .collect(Collectors.joining(","));
        for (int member = 0; member < 3; member++) {
            String name = "node-" + member;
            List<String> arguments =
                    new ArrayList<>(List.of(directory.resolve(name).toString(), name, peers, secret.toString()));
            arguments.addAll(settings);
            concordatLedger(library, member, arguments);
        }
    }

    /** Members that distrust each other cannot share a secret, so {@code concordat init} writes their directories. */
    private void pbftLedgers(String build, String library, String... settings)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of("--protocol=pbft", "--nodes=4", "--group=ledger"));
        options.addAll(List.of(settings));
        Path cluster = init(build, options.toArray(String[]::new));
        for (int member = 1; member <= 4; member++) {
            concordatLedger(
                    library, member, List.of(cluster.resolve("node-" + member).toString()));
        }
    }

    /** All classes of Concordat and of its dependencies come from the class path in the property {@code library}. */
    private void concordatLedger(String library, int member, List<String> arguments) throws IOException {
        ledger(Plan.text(library) + File.pathSeparator + classPath("ledger"), "ledger.Concordat", member, arguments);
    }

    private Process ledger(String classPath, String prefix, int member, List<String> arguments) throws IOException {
        String main = prefix
                + switch (suite) {
                    case QUEUE, ORDERS, DOCUMENTS, SNAPSHOT -> "Shop";
                    case PAYMENTS -> "Payments";
                    default -> "Ledger";
                };
        // No tuning, only a limit: by default, each of the many JVMs may take a quarter of the machine's memory.
        List<String> options = new ArrayList<>(List.of("-Xmx1g"));
        options.add("-D" + ShopLoad.DATA + "=" + (suite == Suite.SNAPSHOT ? Suite.ORDERS : suite).name());
        options.add("-D" + LedgerLoad.FAILOVER + "=" + (suite == Suite.FAILOVER));
        if (suite == Suite.SNAPSHOT) {
            options.add("-D" + ShopLoad.SNAPSHOT_BYTES + "=" + FREQUENT_SNAPSHOT_BYTES);
        }
        ProcessBuilder builder = command(java(options, classPath, main), arguments);
        Process program = children.start(builder.redirectError(log("node-" + member)));
        nodes.add(program);
        return program;
    }

    /** A client must never write to a server that someone else runs on one of these ports. */
    private void requireFreePorts() throws IOException {
        for (int own = port; own < port + system.ports(); own++) {
            try {
                new ServerSocket(own, 1, Loopback.ADDRESS).close();
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException("port " + own + " is not free; choose other ports with --base-port", e);
            }
        }
    }

    /** Runs the program that the property {@code build} names. The client gets the class path of that program. */
    private Process concordat(String build, String... options) throws IOException, InterruptedException {
        Path cluster = init(build, options);
        for (int node = 1; Files.isDirectory(cluster.resolve("node-" + node)); node++) {
            node(program(build, List.of("node", cluster.resolve("node-" + node).toString())), node);
        }
        // A client that tries again and again would take the CPU from the nodes.
        for (int node = 1; node <= nodes.size(); node++) {
            awaitReady(nodes.get(node - 1), node);
        }
        return client(
                withConcordat(build),
                suite == Suite.LOCKS ? "concordat.ConcordatLocks" : "concordat.ConcordatLoad",
                List.of(cluster.resolve("client.toml").toString()));
    }

    private Path init(String build, String... options) throws IOException, InterruptedException {
        Path cluster = directory.resolve("cluster");
        List<String> init = new ArrayList<>(List.of("init", cluster.toString(), "--base-port=" + port));
        init.add("--host=" + Loopback.HOST);
        init.addAll(List.of(options));
        finish(program(build, init), "init");
        return cluster;
    }

    private ProcessBuilder program(String build, List<String> arguments) {
        ProcessBuilder builder = command(List.of(Plan.text(build)), arguments);
        if (build.equals("old")) {
            builder.environment().remove("CONCORDAT_CLASSPATH");
        }
        return builder;
    }

    private Process jgroups() throws IOException, InterruptedException {
        // Members that start at the same moment may form separate groups, which merge only after some seconds.
        for (int member = 0; member < 3; member++) {
            awaitReady(member(classPath("jgroups"), "jgroups.JgroupsMember", member), member);
        }
        return client(classPath("jgroups"), "jgroups.JgroupsLoad", withPort(List.of()));
    }

    private Process peer(String module, String prefix) throws IOException, InterruptedException {
        for (int member = 0; member < 3; member++) {
            member(classPath(module), module + "." + prefix + "Member", member);
        }
        for (int member = 0; member < 3; member++) {
            awaitReady(nodes.get(member), member);
        }
        return client(classPath(module), module + "." + prefix + "Load", withPort(List.of()));
    }

    private Process etcd() throws IOException {
        String cluster = IntStream.range(0, 3)
                .mapToObj(member -> "n" + member + "=http://" + Loopback.at(port + 3 + member))
                .collect(Collectors.joining(","));
        for (int member = 0; member < 3; member++) {
            String clients = "http://" + Loopback.at(port + member);
            String peers = "http://" + Loopback.at(port + 3 + member);
            ProcessBuilder builder = command(
                    List.of("etcd", "--name=n" + member, "--data-dir=" + directory.resolve("node-" + member)),
                    List.of(
                            "--listen-client-urls=" + clients,
                            "--advertise-client-urls=" + clients,
                            "--listen-peer-urls=" + peers,
                            "--initial-advertise-peer-urls=" + peers,
                            "--initial-cluster=" + cluster));
            // etcd takes settings from these variables too, such as other addresses or no syncs.
            builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
            node(builder, member);
        }
        return client(classPath("etcd"), "etcd.EtcdLoad", withPort(List.of()));
    }

    /** Starts the servers that {@code postgres/cluster.sh} has prepared. The first is the primary. */
    private Process postgres() throws IOException {
        String primary = "host=" + Loopback.HOST + " port=" + port + " user=benchmark passfile=../passfile";
        int servers = suite == Suite.LARGE ? 1 : 3;
        for (int member = 0; member < servers; member++) {
            ProcessBuilder builder = command(
                    Plan.words("as-postgres"),
                    List.of(
                            Plan.path("postgres").resolve("postgres").toString(),
                            "-D",
                            "node-" + member,
                            "--port=" + (port + member),
                            "--primary_conninfo=" + primary));
            // These variables could lead a standby to another server.
            builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
            children.quitBeforeKilling(node(builder, member));
        }
        String main = suite == Suite.LARGE ? "postgres.PostgresLarge" : "postgres.PostgresPayments";
        return client(classPath("postgres"), main, withPort(List.of("password")));
    }

    private Process member(String classPath, String main, int member) throws IOException {
        return node(command(java(List.of("-Xmx512m"), classPath, main), place(member)), member);
    }

    /** The first arguments of a peer's member: its number, the base port, and its new directory. */
    private List<String> place(int member) throws IOException {
        Path home = Files.createDirectories(directory.resolve("node-" + member));
        return List.of(Integer.toString(member), Integer.toString(port), home.toString());
    }

    private Process node(ProcessBuilder builder, int number) throws IOException {
        Process node = logged(builder, "node-" + number);
        nodes.add(node);
        return node;
    }

    private Process client(String classPath, String main, List<String> arguments) throws IOException {
        List<String> options =
                List.of("-Xmx512m", "-XX:+UseParallelGC", "-D" + LoadProcess.CONNECTIONS + "=" + connections);
        return children.start(command(java(options, classPath, main), arguments).redirectError(log("client")));
    }

    private List<String> java(List<String> options, String classPath, String main) {
        List<String> words = new ArrayList<>(List.of(JDK.resolve("java").toString()));
        words.addAll(options);
        if (system == Contender.JRAFT) {
            words.addAll(HESSIAN);
            words.addAll(BOLT);
        }
        if (suite == Suite.LARGE) {
            words.add(
                    "-Dbenchmark.accounts=" + (system == Contender.HEAP ? ACCOUNTS_IN_HEAP : Plan.number("accounts")));
        }
        if (!suite.embeds()) {
            words.add("-Dio.netty.jfr.enabled=false");
        }
        words.addAll(List.of(
                "-Djava.net.preferIPv4Stack=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                // jetcd needs no name resolved, so it gets no socket for DNS.
                "-Dvertx.disableDnsResolver=true",
                // The JVM must not print among the answers of a client.
                "-Xlog:disable",
                // Native libraries are unpacked there, and a killed process leaves them behind.
                "-Djava.io.tmpdir=" + directory,
                "-Dlogging.path=" + directory,
                "-cp",
                classPath,
                "io.concordat.benchmark." + main));
        return words;
    }

    static String classPath(String module) throws IOException {
        Path target = Plan.path("programs").resolve(module).resolve("target");
        return target.resolve("classes")
                + File.pathSeparator
                + Files.readString(target.resolve("classpath")).strip();
    }

    private static String withConcordat(String build) throws IOException {
        return Plan.text(build + "-classpath") + File.pathSeparator + classPath("concordat");
    }

    private List<String> withPort(List<String> more) {
        return Stream.concat(Stream.of(Integer.toString(port)), more.stream()).toList();
    }

    private ProcessBuilder command(List<String> program, List<String> arguments) {
        return new ProcessBuilder(
                        Stream.concat(program.stream(), arguments.stream()).toList())
                .directory(directory.toFile());
    }

    private Process logged(ProcessBuilder builder, String name) throws IOException {
        return children.start(builder.redirectErrorStream(true).redirectOutput(log(name)));
    }

    private File log(String name) {
        return directory.resolve(name + ".log").toFile();
    }

    private void finish(ProcessBuilder builder, String name) throws IOException, InterruptedException {
        if (logged(builder, name).waitFor() != 0) {
            throw new IOException(name + " has failed; see " + log(name));
        }
    }

    private void awaitReady(Process node, int number) throws IOException, InterruptedException {
        Path log = log("node-" + number).toPath();
        long began = System.nanoTime();
        while (!READY.matcher(Files.readString(log, StandardCharsets.ISO_8859_1))
                .find()) {
            if (node.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - began > LONGEST_START.toNanos()) {
                throw new IOException("a node of " + system.label + " has not started; see " + log);
            }
        }
    }
}
