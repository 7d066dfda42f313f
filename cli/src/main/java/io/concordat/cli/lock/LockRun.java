package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.cli.internal.Arguments;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.DoubtfulArguments;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.ResultCommand.ClientCommand;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command under a lock. */
abstract class LockRun extends ClientCommand {
    /** The same as {@code lock} without a subcommand. */
    @Command(
            name = "run",
            description = "Hold and renew a lock while COMMAND runs. COMMAND gets the fence in CONCORDAT_FENCE."
                    + " If the lock cannot be kept, COMMAND is ended before the lease ends. Exits with the"
                    + " status of COMMAND.")
    static final class Run extends LockRun {}

    /** The grace period takes half of the usual lease, and the rest would not outlast a stalled turn. */
    private static final Duration LEASE_WITH_TURNS = Duration.ofSeconds(20);

    /** The arguments of a command need not be text. */
    static final class Unchanged implements ITypeConverter<String> {
        @Override
        public String convert(String argument) {
            return argument;
        }
    }

    // One list, and not required: `lock` has subcommands that come without.
    @Parameters(
            paramLabel = "NAME -- COMMAND",
            arity = "0..*",
            converter = Unchanged.class,
            description = "The name of the lock, and the command to run.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the lock stays held when this process is gone (default 10s; 20s where PBFT"
                    + " primaries take turns).")
    private @Nullable Duration ttl;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description = "The time between SIGTERM and SIGKILL (default 5s; at most half of --ttl when the lock"
                    + " is lost).")
    private Duration grace = Duration.ofSeconds(5);

    @Option(names = "-E", paramLabel = "N", description = "The exit status to use instead of 3 to 6.")
    private @Nullable Integer instead;

    @Option(names = "--leave-running", description = "Do not end the processes that COMMAND leaves behind.")
    private boolean leaveRunning;

    @Mixin
    private LockCalls.LockMode mode = new LockCalls.LockMode();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (arguments.size() < 2) {
            throw CommandFailed.usage("a lock and a command are needed", "concordat lock run NAME -- COMMAND");
        }
        if (!Arguments.isText(arguments.get(0))) {
            throw CommandFailed.usage("'" + arguments.get(0) + "' is not UTF-8 text", "a name in UTF-8");
        }
        List<Bytes> command = Arguments.bytes(arguments.subList(1, arguments.size()))
                .orElseThrow(() -> CommandFailed.usage(
                        "this system cannot pass on an argument that is not UTF-8", "arguments in UTF-8"));
        if (instead != null && (instead < 0 || instead > 255)) {
            throw CommandFailed.usage("-E " + instead + " is not an exit status", "0 to 255");
        }
        if (ttl != null && ttl.toMillis() < 500) {
            throw CommandFailed.usage("a lease of " + ttl.toMillis() + " ms cannot be kept", "--ttl 500ms or more");
        }
        DoubtfulArguments.noteInvisibleEnd(arguments.get(0));
        MistakenVerb.check(Objects.requireNonNull(spec).commandLine(), arguments);
        try (ClusterConnection connection = target.connect();
                LockClient locks = new LockClient(connection.client(), options(connection))) {
            Thread hook = new Thread(locks::close, "leave-the-queue");
            Runtime.getRuntime().addShutdownHook(hook);
            // Reaching the cluster counts against --timeout, not against --wait.
            ClientOptions.awaitRead(locks.sessionId(), target.timeout());
            HeldLock held = locks.acquire(new LockRequest(arguments.get(0), mode.need(), mode.wait, "run"));
            ClientOptions.removeHook(hook);
            return child(command, held);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "another name, or a shorter --ttl");
        } catch (LockFailedException | CommandFailed e) {
            CommandFailed failure = CommandFailed.of(e);
            throw instead != null && failure.exit() >= 3 && failure.exit() <= 6 ? failure.exiting(instead) : failure;
        }
    }

    private LockOptions options(ClusterConnection connection) {
        ClusterFile known = connection.present();
        boolean rotates = Rotation.rotates(known.roster(), known.settings(), target.group());
        Duration lease = ttl != null ? ttl : rotates ? LEASE_WITH_TURNS : LockOptions.DEFAULTS.ttl();
        return LockOptions.ofTtl(lease)
                .withRenewal(lease.dividedBy(4), 10, Duration.ofMillis(100))
                .withTimeout(target.timeout());
    }

    private int child(List<Bytes> command, HeldLock held) throws InterruptedException {
        Map<String, String> variables =
                Map.of("CONCORDAT_FENCE", Long.toString(held.fence()), "CONCORDAT_LOCK", held.name());
        Duration lease = held.ttl();
        if (ttl != null && lease.compareTo(ttl) < 0) {
            Output.say("note: the lease is " + lease.toSeconds() + " s, half of limits.session-life-seconds.");
        }
        int status;
        try (CaughtSignals signals = new CaughtSignals(ProcessTree.sharesOurGroup());
                ProcessTree tree = new ProcessTree(command, variables)) {
            LeaseSupervisor supervisor = new LeaseSupervisor(tree, signals, held, grace, lease.dividedBy(2));
            status = supervisor.await(leaveRunning);
            if (supervisor.lost()) {
                throw new CommandFailed(
                        ErrorCode.LOCK_LOST,
                        held.name() + " could not be kept; the command was ended (" + status + ")",
                        "");
            }
        } catch (IOException e) {
            held.close();
            throw new CommandFailed("USAGE", String.valueOf(e.getMessage()), "a command that exists", "", 127);
        }
        held.close();
        return status;
    }
}
