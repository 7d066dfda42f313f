package io.concordat.cli.reference;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What the program says about itself: commands, error codes and completion. */
public final class ReferenceCommands {
    private ReferenceCommands() {}

    /** Lists the commands with their subcommands, which the help shows only one level at a time. */
    @Command(name = "commands", description = "List all commands, including subcommands.")
    public static final class CommandsCommand extends ResultCommand {
        @Spec
        private @Nullable CommandSpec spec;

        @Option(names = "--markdown", description = "Print the page docs/operate/commands.md.")
        private boolean markdown;

        @Override
        public Integer call() throws IOException {
            CommandSpec program = Objects.requireNonNull(spec).root();
            if (markdown) {
                String page = CommandsPage.markdown(program);
                output.result(Map.of("markdown", page), page.stripTrailing());
            } else {
                output.list(CommandsPage.commands(program)
                        .map(command -> Json.object(
                                "command", CommandsPage.name(command), "purpose", CommandsPage.description(command)))
                        .toList());
            }
            return 0;
        }
    }

    /** Explains error codes. */
    @Command(
            name = "errors",
            description = "Explain an error code, or list all codes.",
            footer = {"", "Examples:", "  concordat errors", "  concordat errors CAS_MISMATCH -o json"})
    public static final class ErrorsCommand extends ResultCommand {
        @Parameters(paramLabel = "CODE", arity = "0..1")
        private @Nullable String code;

        @Override
        public Integer call() {
            if (code == null) {
                output.list(
                        Stream.of(ErrorCode.values()).map(ErrorsCommand::row).toList());
                return 0;
            }
            ErrorCode found = Stream.of(ErrorCode.values())
                    .filter(each -> each.name().equalsIgnoreCase(code))
                    .findFirst()
                    .orElseThrow(() -> CommandFailed.usage(
                            "there is no error code '" + code + "'",
                            Stream.of(ErrorCode.values()).map(ErrorCode::name).collect(Collectors.joining(", "))));
            boolean refused = found.outcome() == ErrorCode.Outcome.REFUSED;
            output.result(
                    row(found),
                    found.name() + "\n  meaning: " + found.meaning()
                            + "\n  the command: " + (refused ? "was not executed" : "may have been executed")
                            + "\n  retried by the client: " + (found.retryable() ? "yes" : "no")
                            + "\n  exit status: " + found.exit() + "\n  next: " + found.next());
            return 0;
        }

        private static Map<String, Object> row(ErrorCode code) {
            Map<String, Object> row = Json.object("code", code.name(), "exit", code.exit());
            row.put("outcome", code.outcome().name().toLowerCase(Locale.ROOT));
            row.put("retryable", code.retryable());
            row.put("meaning", code.meaning());
            row.put("next", code.next());
            return row;
        }
    }

    /** Completion for bash and zsh. */
    @Command(
            name = "completion",
            description = "Print a completion script: source <(concordat completion)",
            footer = {"", "Example:", "  source <(concordat completion)"})
    public static final class CompletionCommand extends ResultCommand {
        @Spec
        private @Nullable CommandSpec spec;

        @Override
        public Integer call() {
            if (spec != null) {
                String script = AutoComplete.bash("concordat", spec.root().commandLine());
                output.result(Map.of("script", script), script);
            }
            return 0;
        }
    }
}
