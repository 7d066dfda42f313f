package io.concordat.cli.reference;

import io.concordat.cli.internal.Output;
import io.concordat.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates {@code docs/operate/commands.md}. Its tables come from the code, so they cannot become outdated. */
final class CommandsPage {
    /** The page describes these once. */
    private static final Set<String> COMMON = Set.of("--help", "--output", "--cluster", "--timeout");

    private CommandsPage() {}

    static String markdown(CommandSpec program) throws IOException {
        try (InputStream text = Output.class.getResourceAsStream("/io/concordat/cli/commands.txt")) {
            return new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("{{commands}}", lines(commands(program).map(CommandsPage::row)))
                    .replace(
                            "{{errors}}",
                            lines(Stream.of(ErrorCode.values())
                                    .sorted(Comparator.comparing(ErrorCode::exit))
                                    .map(CommandsPage::row)));
        }
    }

    /** The visible commands that do something themselves, in the order of the help. */
    static Stream<CommandSpec> commands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(command -> !command.usageMessage().hidden())
                .flatMap(command -> command.subcommands().isEmpty() ? Stream.of(command) : commands(command));
    }

    /** The words after {@code concordat}. */
    static String name(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length() + 1);
    }

    static String description(CommandSpec command) {
        return String.join(" ", command.usageMessage().description())
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static String row(CommandSpec command) {
        String arguments = command.positionalParameters().stream()
                .filter(argument -> !argument.hidden())
                .map(argument -> " " + label(argument))
                .collect(Collectors.joining());
        String options = command.options().stream()
                .filter(option -> !option.hidden())
                .map(OptionSpec::longestName)
                .filter(name -> !COMMON.contains(name))
                .sorted()
                .map(name -> "`" + name + "`")
                .collect(Collectors.joining(" "));
        String firstSentence = description(command).split("(?<=\\.) ", 2)[0];
        return row(List.of("`" + name(command) + arguments + "`", firstSentence, options));
    }

    private static String label(PositionalParamSpec argument) {
        boolean several = argument.isMultiValue() && !argument.paramLabel().endsWith("...");
        String label = argument.paramLabel() + (several && !argument.hideParamSyntax() ? "..." : "");
        return argument.arity().min() == 0 && !label.contains(" -- ") ? "[" + label + "]" : label;
    }

    private static String row(ErrorCode code) {
        return row(List.of(
                Integer.toString(code.exit()),
                "`" + code.name() + "`",
                code.outcome() == ErrorCode.Outcome.REFUSED ? "no" : "perhaps",
                code.meaning()));
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |"));
    }

    private static String lines(Stream<String> rows) {
        return rows.collect(Collectors.joining("\n"));
    }
}
