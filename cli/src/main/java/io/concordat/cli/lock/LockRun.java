package io.concordat.cli.lock;

import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.ResultCommand.ClientCommand;
import io.concordat.error.ErrorCode;
import io.concordat.remote.ClusterConnection;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sun.misc.Signal;

/** Runs a command under a lock. */
abstract class LockRun extends ClientCommand {
    /** The same as {@code lock} without a subcommand. */
    @Command(
            name = "run",
            description =
                    "Hold it, renewing, while COMMAND runs, with its fence in CONCORDAT_FENCE; end COMMAND before the"
                            + " lease ends when the lock cannot be kept. Exits with the status of COMMAND.")
    static final class Run extends LockRun {}

    // One list, and not required: `lock` has subcommands that come without.
    @Parameters(paramLabel = "NAME -- COMMAND", arity = "0..*", description = "The lock, and what to run.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the lock stays held when this process is gone (default 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description = "Between TERM and KILL (default 5s; at most half of --ttl when the lock is lost).")
    private Duration grace = Duration.ofSeconds(5);

    @Option(names = "-E", paramLabel = "N", description = "Exit status instead of 3 to 6.")
    private @Nullable Integer instead;

    @Mixin
    private LockCalls.LockMode mode = new LockCalls.LockMode();

    @Override
    public Integer call() throws InterruptedException {
        if (arguments.size() < 2) {
            throw CommandFailed.usage("a lock and a command are needed", "concordat lock run NAME -- COMMAND");
        }
        if (ttl.toMillis() < 500) {
            throw CommandFailed.usage("a lease of " + ttl.toMillis() + " ms cannot be kept", "--ttl 500ms or more");
        }
        LockOptions options = LockOptions.ofTtl(ttl)
                .withRenewal(ttl.dividedBy(4), 10, Duration.ofMillis(100))
                .withTimeout(target.timeout());
        try (ClusterConnection connection = target.connect();
                LockClient locks = new LockClient(connection.client(), options)) {
            Thread hook = new Thread(locks::close, "leave-the-queue");
            Runtime.getRuntime().addShutdownHook(hook);
            HeldLock held = locks.acquire(new LockRequest(arguments.get(0), mode.need(), mode.wait, "run"));
            ClientOptions.removeHook(hook);
            return child(held);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "a shorter --ttl");
        } catch (LockFailedException | CommandFailed e) {
            CommandFailed failure = CommandFailed.of(e);
            throw instead != null && failure.exit() >= 3 && failure.exit() <= 6 ? failure.exiting(instead) : failure;
        }
    }

    private int child(HeldLock held) throws InterruptedException {
        ChildGroup child;
        try {
            child = ChildGroup.start(arguments.subList(1, arguments.size()), held);
        } catch (IOException e) {
            held.close();
            throw new CommandFailed("USAGE", String.valueOf(e.getMessage()), "a command that exists", "", 127);
        }
        int status = child.await(grace, ttl.dividedBy(2));
        if (child.lost) {
            throw new CommandFailed(
                    ErrorCode.LOCK_LOST,
                    arguments.get(0) + " could not be kept; the command was ended (" + status + ")",
                    "");
        }
        held.close();
        return status;
    }

    /**
     * A child in a process group of its own. When its lock cannot be kept it gets TERM while a grace period is left of
     * the lease, and KILL before the lease is over. INT, TERM and HUP to this process are passed on, and followed by
     * KILL after the grace period.
     */
    private static final class ChildGroup {
        private static final Path SETSID = Path.of("/usr/bin/setsid");
        private static final long POLL_MILLIS = 50;
        /** Killing takes a moment, and must be over before the lease is. */
        private static final Duration MARGIN = Duration.ofMillis(200);

        private final Process process;
        private final HeldLock held;
        private final boolean grouped;
        private volatile boolean lost;
        private volatile long killAt = Long.MAX_VALUE;
        private volatile boolean interrupted;

        private ChildGroup(Process process, HeldLock held, boolean grouped) {
            this.process = process;
            this.held = held;
            this.grouped = grouped;
        }

        static ChildGroup start(List<String> command, HeldLock held) throws IOException {
            boolean grouped = Files.isExecutable(SETSID);
            List<String> arguments = new ArrayList<>(grouped ? List.of(SETSID.toString()) : List.of());
            arguments.addAll(command);
            ProcessBuilder builder = new ProcessBuilder(arguments).inheritIO();
            builder.environment().put("CONCORDAT_FENCE", Long.toString(held.fence()));
            builder.environment().put("CONCORDAT_LOCK", held.name());
            return new ChildGroup(builder.start(), held, grouped);
        }

        /** The child's status: 128 and the signal that ended it, else what it returned. */
        int await(Duration grace, Duration mostWhenLost) throws InterruptedException {
            for (String name : List.of("INT", "TERM", "HUP")) {
                Signal.handle(new Signal(name), signal -> {
                    interrupted = true;
                    signal(signal.getName());
                    killAt = Math.min(killAt, System.nanoTime() + grace.toNanos());
                });
            }
            Duration graceWhenLost = grace.compareTo(mostWhenLost) < 0 ? grace : mostWhenLost;
            held.onLost(() -> lost = true);
            boolean killed = false;
            while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                Duration left = held.remaining().minus(MARGIN);
                if (!lost && left.compareTo(graceWhenLost) < 0) {
                    lost = true;
                }
                if (lost && killAt == Long.MAX_VALUE) {
                    killAt = System.nanoTime() + Math.max(0, Math.min(left.toNanos(), graceWhenLost.toNanos()));
                    signal("TERM");
                }
                if (lost && left.isNegative() || killAt <= System.nanoTime()) {
                    signal("KILL");
                    killed = true;
                }
            }
            if (lost || interrupted || killed) {
                // Also what the child has started and left behind.
                signal("KILL");
            }
            return process.exitValue();
        }

        private void signal(String name) {
            if (!grouped) {
                boolean kill = name.equals("KILL");
                Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                        .forEach(kill ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
                return;
            }
            try {
                // Java can signal a process, not a group.
                new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " -" + process.pid())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor();
            } catch (IOException e) {
                process.destroyForcibly();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
