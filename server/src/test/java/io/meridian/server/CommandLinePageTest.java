// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static io.meridian.testkit.ReferencePage.code;
import static io.meridian.testkit.ReferencePage.link;
import static io.meridian.testkit.ReferencePage.row;
import static io.meridian.testkit.ReferencePage.table;
import static java.util.stream.Collectors.joining;

import io.meridian.server.node.ExitCode;
import io.meridian.testkit.ReferencePage;
import io.meridian.testkit.SourceTree;
import io.meridian.testkit.Sources;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/command-line.md from picocli's model, and from the help texts of the launcher. */
final class CommandLinePageTest {
    /** An option that at least so many subcommands share is described once. */
    private static final int COMMON_MIN = 8;

    /** Options, variables and paths in a help text, which the page shows as code. */
    private static final Pattern CODE = Pattern.compile(
            "(?<![\\w-])--[a-z][a-z-]*|\\b[A-Z]+(?:_[A-Z*]+)+|\\b(?:https?|rediss?)://[^\\s;,)]*[^\\s;,).]");

    private final StringBuilder page = new StringBuilder("""
        # Command line

        <!-- Generated from the picocli commands and the launcher by CommandLinePageTest. Rewrite it with -Ddocs.update. -->

        `bin/meridian` runs these commands. Each one prints its part of this page with `--help`.
        [Settings](settings.md) lists the configuration file's keys, and the environment variables.
        """);

    @Test
    void pageMatchesTheCommands() throws IOException, IllegalAccessException {
        String launcher = Sources.read(SourceTree.ROOT.resolve("bin/meridian"));
        List<MatchResult> commands = Pattern.compile("(?m)^  ([a-z-]+)  +(.+)$")
                .matcher(first("(?s)\nlist_commands\\(\\) \\{(.*?)\n}", launcher))
                .results()
                .toList();
        page.append(table("Command", "Description"));
        commands.forEach(command ->
                page.append(row(link(code(command.group(1)), command.group(1)), prose(command.group(2)))));

        page.append("\n## Exit status\n").append(table("Status", "Meaning"));
        for (Field status : ExitCode.class.getFields()) {
            page.append(row(status.getInt(null), Sources.javadoc(ExitCode.class, status.getName())));
        }
        page.append("\nA command line that cannot be parsed exits with %d.\n".formatted(CommandLine.ExitCode.USAGE));

        Map<String, CommandLine> program = Meridian.commandLine().getSubcommands();
        for (MatchResult command : commands) {
            CommandLine known = program.get(command.group(1));
            if (known == null) {
                appendScript(command.group(1), launcher);
            } else {
                appendFamily(known.getCommandSpec());
            }
        }
        ReferencePage.check("command-line.md", page.toString());
    }

    /** A command that the launcher runs itself, or passes to build/dev. */
    private void appendScript(String name, String launcher) {
        page.append("\n## ").append(name).append("\n\n");
        String help;
        if (launcher.contains("\n" + name + "() {")) {
            help = first("(?s)\"(Usage: meridian " + name + ".*?)\"\n", launcher)
                    .replaceAll("\" \\\\\n *\"", "\n");
        } else {
            page.append("Only in a source tree.\n\n");
            help = first(
                    "(?s)\n(Usage: meridian " + name + " .*?)\nEND",
                    Sources.read(SourceTree.ROOT.resolve("build/dev")));
        }
        page.append("```text\n").append(help).append("\n```\n");
    }

    private void appendFamily(CommandSpec top) {
        List<CommandSpec> leaves = leavesOf(top).toList();
        if (top.subcommands().isEmpty()) {
            appendCommand("##", top, Set.of());
            return;
        }
        page.append("\n## ").append(top.name()).append('\n');
        appendParagraphs(top.usageMessage().description());
        appendParagraphs(top.usageMessage().footer());
        if (leaves.size() > 1) {
            page.append(table("Command", "Description"));
            leaves.forEach(leaf -> page.append(row(
                    link(code(subcommandName(leaf)), nameOf(leaf)),
                    prose(String.join(" ", leaf.usageMessage().description())).replaceFirst("\\. .*", "."))));
        }
        Set<String> common = appendCommonOptions(top, leaves);
        leaves.forEach(leaf -> appendCommand("###", leaf, common));
    }

    /** Returns the rows of the options that it has described. */
    private Set<String> appendCommonOptions(CommandSpec top, List<CommandSpec> leaves) {
        Map<String, List<CommandSpec>> users = new LinkedHashMap<>();
        for (CommandSpec leaf : leaves) {
            argumentsOf(leaf)
                    .filter(ArgSpec::isOption)
                    .forEach(option -> users.computeIfAbsent(rowOf(option), _ -> new ArrayList<>())
                            .add(leaf));
        }
        users.values().removeIf(commands -> commands.size() < COMMON_MIN);
        if (!users.isEmpty()) {
            page.append("\n### Common options of ").append(top.name()).append('\n');
            page.append(table("Option", "Description", "Commands"));
            users.forEach((row, commands) -> page.append(row.stripTrailing())
                    .append(' ')
                    .append(describe(commands, leaves))
                    .append(" |\n"));
        }
        return users.keySet();
    }

    private static String describe(List<CommandSpec> some, List<CommandSpec> all) {
        List<CommandSpec> others =
                all.stream().filter(one -> !some.contains(one)).toList();
        if (others.isEmpty()) {
            return "All";
        }
        return others.size() < some.size() ? "All but " + namesOf(others) : namesOf(some);
    }

    private static String namesOf(List<CommandSpec> commands) {
        return commands.stream().map(one -> code(subcommandName(one))).collect(joining(", "));
    }

    private void appendCommand(String level, CommandSpec command, Set<String> common) {
        page.append("\n%s %s\n\n```text\n%s\n```\n".formatted(level, nameOf(command), synopsisOf(command)));
        appendParagraphs(command.usageMessage().description());
        appendParagraphs(command.usageMessage().footer());
        Stream.of(command.aliases()).forEach(alias -> page.append("\nAlias: " + code(alias) + ".\n"));
        String rows = argumentsOf(command)
                .map(CommandLinePageTest::rowOf)
                .filter(row -> !common.contains(row))
                .collect(joining());
        if (!rows.isEmpty()) {
            page.append(table("Argument", "Description")).append(rows);
        }
    }

    private void appendParagraphs(String[] lines) {
        String text = String.join("\n", lines).formatted().strip();
        if (!text.isEmpty()) {
            // An indented line is an example or part of a list, whose layout matters.
            page.append(text.contains("\n ") ? "\n```text\n" + text + "\n```\n" : "\n" + prose(text) + "\n");
        }
    }

    private static String synopsisOf(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        command.positionalParameters().forEach(parameter -> {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        });
        command.argGroups().forEach(group -> words.add(group.synopsis()));
        List<OptionSpec> options = argumentsOf(command)
                .filter(argument -> argument.isOption() && argument.group() == null)
                .map(OptionSpec.class::cast)
                .toList();
        options.stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + valueOf(option)));
        if (!options.stream().allMatch(OptionSpec::required)) {
            words.add("[OPTION]...");
        }
        return String.join(" ", words);
    }

    private static Stream<ArgSpec> argumentsOf(CommandSpec command) {
        return Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp() && !option.versionHelp()))
                .filter(argument -> !argument.hidden());
    }

    private static String rowOf(ArgSpec argument) {
        String names = argument instanceof OptionSpec option
                ? Stream.of(option.names())
                        .map(name -> (option.negatable() ? name.replaceFirst("--", "--[no-]") : name) + valueOf(option))
                        .map(ReferencePage::code)
                        .collect(joining(", "))
                : code(argument.paramLabel());
        // A bar would end the cell.
        return row(
                names.replaceAll("(--[a-z-]+=)(\\w+)\\|", "$1$2` or `$1"),
                prose(String.join(" ", argument.description())).replace("|", "\\|"));
    }

    private static String valueOf(OptionSpec option) {
        return option.arity().max() == 0
                ? ""
                : "=" + option.paramLabel() + (option.splitRegex().isEmpty() ? "" : ",...");
    }

    private static Stream<CommandSpec> leavesOf(CommandSpec command) {
        if (command.subcommands().isEmpty()) {
            return command.usageMessage().hidden() ? Stream.empty() : Stream.of(command);
        }
        return command.subcommands().values().stream()
                .distinct()
                .flatMap(subcommand -> leavesOf(subcommand.getCommandSpec()));
    }

    private static String nameOf(CommandSpec command) {
        return command.qualifiedName().replaceFirst("\\S+ ", "");
    }

    private static String subcommandName(CommandSpec command) {
        return nameOf(command).replaceFirst("\\S+ ", "");
    }

    private static String prose(String help) {
        return CODE.matcher(help.replace("<", "&lt;"))
                .replaceAll("`$0`")
                .replaceAll("docs/([\\w/-]+\\.md)", "[$0](../$1)");
    }

    private static String first(String regex, String script) {
        return Pattern.compile(regex)
                .matcher(script)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("the script has nothing like " + regex))
                .group(1);
    }
}
