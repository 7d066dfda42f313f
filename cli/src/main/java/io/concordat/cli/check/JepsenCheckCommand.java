package io.concordat.cli.check;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PathArguments;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.OutputDirectory;
import io.concordat.files.OutputFile;
import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Explanation;
import io.concordat.jepsen.check.Interpretation;
import io.concordat.jepsen.check.Knossos;
import io.concordat.jepsen.check.Knossos.KnossosMissingException;
import io.concordat.jepsen.check.Knossos.NotExpressibleException;
import io.concordat.jepsen.check.SearchBudget;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.model.internal.IsolationLevel;
import io.concordat.jepsen.model.internal.Models;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Linearizable or not: one line per file. */
@Command(
        name = "check",
        description = "Decide whether recorded histories are linearizable.",
        footer = {
            "",
            "Examples:",
            "  concordat jepsen check store/latest",
            "  concordat jepsen check *.edn.gz --model counter --time-limit 10s -o json",
            "",
            "Exit status: 0 all valid, 7 one invalid, else 2 one refused, else 9 one undecided within the limits."
        })
public final class JepsenCheckCommand extends ResultCommand {
    static final int UNDECIDED = 9;
    /** Exit statuses, the least important first. A refused file must not hide a violation. */
    private static final List<Integer> PRECEDENCE = List.of(
            0, UNDECIDED, ErrorCode.USAGE.exit(), ErrorCode.VERIFICATION_FAILED.exit(), ErrorCode.INTERNAL.exit());
    /** For the notes in JSON, which hold up the verdict. In text they get this much more than the verdict took. */
    private static final Duration NOTE_TIME = Duration.ofSeconds(5);
    /** For finding the states around a violation, unless a page is wanted. */
    private static final Duration STATES_TIME = Duration.ofSeconds(3);

    /** Which checker judges. */
    enum CheckerChoice {
        NATIVE,
        KNOSSOS,
        BOTH
    }

    /** The meaning of nil as an answer. */
    enum Nil {
        ANY,
        ABSENT
    }

    /** Whether values are [key value] pairs. */
    enum Independent {
        AUTO,
        YES,
        NO
    }

    @Parameters(
            arity = "1..*",
            paramLabel = "FILE",
            converter = PathArguments.Source.class,
            description = "A run's directory, or EDN, JSON, log lines or call lines; may be .gz; - for stdin.")
    private List<Path> files = List.of();

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description = "What the object is. Default: found from the operations.")
    private @Nullable String model;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description = "For transactions: strict-serializable (default), serializable, snapshot-isolation or"
                    + " read-committed.")
    private String consistency = IsolationLevel.STRICT_SERIALIZABLE.word();

    @Option(
            names = "--initial",
            paramLabel = "EDN",
            description = "The initial state. Default for registers: nil, or 0 if the first operations see 0.")
    private @Nullable String initial;

    @Option(
            names = "--nil",
            paramLabel = "any|absent",
            description = "What a result of nil means: any value, or that nothing is stored. Default: absent, except"
                    + " for a register that is never seen empty at its start.")
    private @Nullable Nil nil;

    @Option(
            names = "--independent",
            paramLabel = "auto|yes|no",
            description = "Whether values are [key value] pairs (default auto).")
    private Independent independent = Independent.AUTO;

    @Option(names = "--time-limit", paramLabel = "TIME", description = "For each file, reading included (default 60s).")
    private Duration limit = Duration.ofSeconds(60);

    @Option(
            names = "--checker",
            paramLabel = "native|knossos|both",
            description = "Which checker judges (default native). With both, the native verdict counts, and Knossos"
                    + " must not contradict it.")
    private CheckerChoice checker = CheckerChoice.NATIVE;

    @Mixin
    private KnossosOptions knossos = new KnossosOptions();

    @Option(names = "--report", paramLabel = "DIR", description = "Draw each violation as an HTML page in DIR.")
    private @Nullable Path report;

    private final Set<String> pages = new HashSet<>();

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Override
    public Integer call() throws InterruptedException {
        unused.noteIf(
                checker == CheckerChoice.NATIVE,
                "without --checker knossos or both",
                "--knossos-classpath",
                "--knossos-repository");
        if (model != null && !Models.NAMES.contains(model)) {
            throw CommandFailed.usage("there is no model '" + model + "'", String.join(", ", Models.NAMES));
        }
        List<String> levels = IsolationLevel.READ_COMMITTED.andStronger();
        if (!levels.contains(consistency)) {
            throw CommandFailed.usage("there is no consistency level '" + consistency + "'", String.join(", ", levels));
        }
        int worst = 0;
        try {
            for (Path file : files) {
                worst = Math.max(worst, PRECEDENCE.indexOf(checkOrRefuse(file)));
            }
        } finally {
            knossos.close();
        }
        return PRECEDENCE.get(worst);
    }

    private int checkOrRefuse(Path file) throws InterruptedException {
        long began = System.nanoTime();
        CheckResult result = new CheckResult(
                file,
                Objects.requireNonNullElse(model, "unknown"),
                checker.name().toLowerCase(Locale.ROOT),
                output);
        try {
            return check(file, result, began);
        } catch (InterruptedIOException e) {
            result.undecided("time: " + e.getMessage(), System.nanoTime() - began);
        } catch (OutOfMemoryError e) {
            // All that was allocated for this file is unreachable now, so the next one can be checked.
            result.undecided(
                    "memory: the heap is full; raise it with -Xmx in JAVA_TOOL_OPTIONS", System.nanoTime() - began);
        } catch (NotExpressibleException | KnossosMissingException e) {
            return refuse(file, e.getMessage(), "--checker native for such a history");
        } catch (MalformedHistoryException e) {
            return refuse(
                    file,
                    e.getMessage(),
                    model == null ? "a history of a known model" : "a history of the model " + model);
        } catch (NoSuchFileException e) {
            return refuse(
                    file,
                    Objects.requireNonNullElse(e.getReason(), "there is no such file"),
                    "a history file or the directory of a run");
        } catch (IOException e) {
            return refuse(file, FileErrors.reason(e), "a complete file that can be read");
        }
        result.finish();
        return UNDECIDED;
    }

    private int refuse(Path file, @Nullable String cause, String expected) {
        return output.failed(CommandFailed.usage(CheckResult.printable(file + ": " + cause), expected)
                .with(Map.of("file", file.toString())));
    }

    private Interpretation interpret(Recording recording) {
        return (model == null ? Interpretation.builder(recording) : Interpretation.builder(recording, model))
                .initial(initial)
                .consistency(consistency)
                .independent(independent == Independent.AUTO ? null : independent == Independent.YES)
                .nilIsAbsent(nil == null ? null : nil == Nil.ABSENT)
                .build();
    }

    private int check(Path file, CheckResult result, long start) throws IOException, InterruptedException {
        Path located = HistoryFile.locate(file);
        Recording recording = HistoryFile.load(located, limit);
        Interpretation read = interpret(recording);
        result.understood(located, recording, read);
        Duration left = limit.minusNanos(System.nanoTime() - start);
        long began = start;
        Judgement byKnossos = null;
        if (checker != CheckerChoice.NATIVE) {
            Knossos.requireModel(read.model());
            long beforeLoading = System.nanoTime();
            Knossos loaded = knossos.load(output);
            began += System.nanoTime() - beforeLoading;
            byKnossos = loaded.analyze(read.model(), read.history(), left.toMillis());
        }
        SearchBudget budget = SearchBudget.of(left.toNanos());
        Judgement judgement = checker == CheckerChoice.KNOSSOS && byKnossos != null ? byKnossos : read.judge(budget);
        long nanos = System.nanoTime() - began;
        result.judged(judgement, nanos);
        Optional<Explanation> explanation = explain(
                judgement,
                read,
                report == null
                        ? budget.atMost(Long.MAX_VALUE, STATES_TIME.toNanos())
                        : SearchBudget.of(limit.toNanos()),
                result);
        long noteNanos = NOTE_TIME.toNanos() + (output.json() ? 0 : nanos);
        read.notes(judgement.validity(), budget.atMost(Long.MAX_VALUE, noteNanos))
                .forEach(result::note);
        if (checker == CheckerChoice.BOTH && byKnossos != null) {
            result.secondOpinion(byKnossos);
            if (byKnossos.validity() == Validity.UNKNOWN && judgement.validity() != Validity.UNKNOWN) {
                result.note("Knossos has not decided, so this is the verdict of the native checker alone");
            }
        }
        boolean knossosSawLess = byKnossos != null
                && byKnossos.validity() == Validity.VALID
                && read.history().operations().stream().anyMatch(o -> Register.DIFFERENT.equals(o.result()));
        if (knossosSawLess) {
            result.note("Knossos has not checked the cas operations that were answered :different");
        }
        result.finish();
        if (report != null && explanation.isPresent()) {
            draw(report, file, file + ", " + read.modelName(), explanation.get());
        }
        return exit(
                file,
                judgement.validity(),
                byKnossos == null || knossosSawLess ? Validity.UNKNOWN : byKnossos.validity());
    }

    /** An explanation that does not fit into the heap does not change the verdict. */
    private static Optional<Explanation> explain(
            Judgement judgement, Interpretation read, SearchBudget budget, CheckResult result) {
        try {
            Optional<Explanation> explanation = read.explain(judgement, budget);
            explanation.ifPresent(result::explained);
            return explanation;
        } catch (OutOfMemoryError e) {
            result.reason("the heap is too small to explain the violation; raise it with -Xmx in JAVA_TOOL_OPTIONS");
            return Optional.empty();
        }
    }

    /** When two checkers contradict each other, one of them has a bug, and nothing is proved. */
    private int exit(Path file, Validity verdict, Validity byKnossos) {
        if (verdict != byKnossos && verdict != Validity.UNKNOWN && byKnossos != Validity.UNKNOWN) {
            String message = file + ": native says " + verdict + ", knossos says " + byKnossos;
            return output.failed(new CommandFailed(ErrorCode.INTERNAL, CheckResult.printable(message), "one verdict")
                    .next("One of the checkers has a bug. Please report it, with this history."));
        }
        return switch (verdict) {
            case VALID -> 0;
            case INVALID -> ErrorCode.VERIFICATION_FAILED.exit();
            case UNKNOWN -> UNDECIDED;
        };
    }

    /** A page that cannot be made does not change the verdict. */
    private void draw(Path directory, Path file, String title, Explanation explanation) {
        try {
            String html = explanation.page(title);
            Path page = directory.resolve(pageName(file));
            if (!Files.isDirectory(directory)) {
                OutputDirectory.fill(directory, () -> directory);
            }
            try (OutputFile out = output.open(page)) {
                out.finish(html);
            }
            Output.say(CheckResult.printable("drawn: " + page));
        } catch (IOException | ConfigRefused | OutOfMemoryError | MalformedHistoryException e) {
            refuse(file, "cannot draw the violation in " + directory + ": " + FileErrors.describe(e), "");
        }
    }

    /** The files of different runs have the same name. */
    private String pageName(Path file) {
        String first = String.valueOf(file.toAbsolutePath().normalize().getFileName());
        String name = first;
        for (int i = 2; !pages.add(name); i++) {
            name = first + "-" + i;
        }
        return name + ".html";
    }
}
