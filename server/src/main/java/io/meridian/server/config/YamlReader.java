// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Problem;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Suggestion;
import io.meridian.server.config.schema.Values;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML configuration against the {@link Schema}, and collects all its problems.
 *
 * <p>Only mappings, scalars and lists of scalars are accepted. Scalars are taken literally: YAML's implicit typing
 * of {@code 0123} or {@code no} does not apply.
 */
final class YamlReader {
    private static final int NESTING_MAX = 12;
    private static final Set<Tag> TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP, Tag.MERGE, Tag.MAP);

    private final List<Setting<?>> settings;
    private final String file;
    private final List<Problem> problems;
    private final Values values;
    private final IdentityHashMap<Node, String> seen = new IdentityHashMap<>();
    // Where each setting was first given: dotted keys can name one in several ways.
    private final Map<String, Key> firstKeys = new HashMap<>();

    /** A key as it is written in the file. */
    private record Key(String path, String where) {}

    private YamlReader(List<Setting<?>> settings, String file, List<Problem> problems, Values values) {
        this.settings = settings;
        this.file = file;
        this.problems = problems;
        this.values = values;
    }

    static void read(List<Setting<?>> settings, String file, String yaml, Values into, List<Problem> problems) {
        new YamlReader(settings, file, problems, into).read(yaml);
    }

    private void read(String yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(NESTING_MAX);
        options.setCodePointLimit(ConfigLoader.FILE_BYTES_MAX);
        List<Node> documents = new ArrayList<>();
        try {
            new Yaml(options).composeAll(new StringReader(yaml)).forEach(documents::add);
        } catch (MarkedYAMLException e) {
            problems.add(new Problem(where(e.getProblemMark()), "invalid YAML: " + causeOf(e, yaml)));
            return;
        } catch (YAMLException e) {
            problems.add(new Problem(file, "unsupported YAML: " + e.getMessage()));
            return;
        }
        values.putSection("", file);
        if (documents.size() > 1) {
            problems.add(new Problem(where(documents.get(1)), "expected one YAML document, not several"));
        } else if (!documents.isEmpty()) {
            readSection("", Schema.root(settings), documents.getFirst());
        }
    }

    /** The exception's own message quotes the line, which may contain a token. */
    private static String causeOf(MarkedYAMLException e, String yaml) {
        if ("while scanning an alias".equals(e.getContext())) {
            return "a value that starts with * must be in quotes, like \"*.example.com\"";
        }
        String hint = yaml.contains("${") ? ". Note that ${...} is not expanded: use token-env for a token" : "";
        return e.getProblem() + hint;
    }

    private void readSection(String path, Schema.Section section, Node node) {
        if (!isPlain(path, node)) {
            return;
        }
        if (!(node instanceof MappingNode mapping)) {
            problems.add(new Problem(where(node), quoted(path) + " is a section: expected " + expectedIn(section)));
            return;
        }
        Map<String, String> firsts = new HashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            Node keyNode = tuple.getKeyNode();
            if (!(keyNode instanceof ScalarNode key)) {
                problems.add(new Problem(where(keyNode), "expected the name of a setting"));
                continue;
            }
            String name = key.getValue();
            String first = firsts.putIfAbsent(name, where(key));
            if (first != null) {
                problems.add(twice(join(path, name), key, first));
            } else {
                readKey(path, section, name, key, tuple.getValueNode());
            }
        }
    }

    /** Reads the value of a key. In a dotted key such as {@code raft.relay}, each part but the last is a section. */
    private void readKey(String path, Schema.Section section, String dotted, Node key, Node value) {
        int dot = dotted.indexOf('.');
        boolean isNested = dot > 0 && section.child(dotted.substring(0, dot)).orElse(null) instanceof Schema.Section;
        String name = isNested ? dotted.substring(0, dot) : dotted;
        if (section.hasFreeKeys() && !section.nameType().accepts(name)) {
            problems.add(
                    new Problem(where(key), "expected " + section.nameType().expected() + ", not '" + name + "'"));
            return;
        }
        String childPath = join(path, name);
        switch (section.child(name).orElse(null)) {
            case null -> problems.add(new Problem(where(key), unknown(path, name, section)));
            case Schema.Leaf(Setting<?> setting) -> {
                String primaryPath = join(path, section.primaryName(name));
                Key first = firstKeys.putIfAbsent(primaryPath, new Key(childPath, where(key)));
                if (first == null) {
                    readLeaf(childPath, primaryPath, setting, value);
                } else if (first.path().equals(childPath)) {
                    problems.add(twice(childPath, key, first.where()));
                } else {
                    problems.add(new Problem(
                            where(key),
                            quoted(childPath) + " and " + quoted(first.path()) + " (at " + first.where()
                                    + ") are two names for one setting; keep only " + quoted(primaryPath)));
                }
            }
            case Schema.Section below -> {
                values.putSection(childPath, where(key));
                if (isNested) {
                    readKey(childPath, below, dotted.substring(dot + 1), key, value);
                } else {
                    readSection(childPath, below, value);
                }
            }
        }
    }

    private Problem twice(String path, Node key, String first) {
        return new Problem(where(key), quoted(path) + " is given twice, first at " + first);
    }

    private void readLeaf(String path, String primaryPath, Setting<?> setting, Node node) {
        if (!isPlain(path, node)) {
            return;
        }
        String expected = quoted(path) + ": expected " + setting.type().expected();
        List<Node> items =
                setting.type().isList() && node instanceof SequenceNode list ? list.getValue() : List.of(node);
        StringJoiner joined = new StringJoiner(", ");
        for (Node item : items) {
            if (!item.equals(node) && !isPlain(path, item)) {
                return;
            }
            if (!(item instanceof ScalarNode scalar)) {
                String found = setting.type().isList() ? "a section or a nested list" : "a list or section";
                problems.add(new Problem(where(item), expected + ", not " + found));
                return;
            }
            joined.add(scalar.getValue());
        }
        String text = joined.toString();
        if (items.isEmpty() && !setting.type().accepts(text)) {
            problems.add(new Problem(where(node), expected + ", not an empty list"));
            return;
        }
        values.put(primaryPath, new Values.RawValue(setting, text, where(node)));
        check(path, setting, text, where(node)).ifPresent(problems::add);
    }

    /** Validates the text of a setting; empty if it is valid. */
    static Optional<Problem> check(String path, Setting<?> setting, String text, String where) {
        SettingType<?> type = setting.type();
        if (type.accepts(text)) {
            return Optional.empty();
        }
        String but = type.isSecret() ? "" : text.isEmpty() ? ", not an empty string" : ", not '" + text + "'";
        return Optional.of(new Problem(where, quoted(path) + ": expected " + type.expected() + but));
    }

    /** Rejects YAML features beyond plain mappings and scalars: aliases, tags and null values. */
    private boolean isPlain(String path, Node node) {
        if (seen.putIfAbsent(node, path) != null) {
            problems.add(new Problem(where(node), quoted(path) + " uses an alias (*name), which is not accepted here"));
            return false;
        }
        if (node.getTag().equals(Tag.NULL)) {
            problems.add(new Problem(where(node), quoted(path) + " has no value"));
            return false;
        }
        if (node instanceof ScalarNode && !TAGS.contains(node.getTag())) {
            problems.add(new Problem(where(node), quoted(path) + " has a tag (!name), which is not accepted here"));
            return false;
        }
        return true;
    }

    private String unknown(String path, String name, Schema.Section section) {
        String start = "unknown setting " + quoted(join(path, name));
        String near = Suggestion.nearest(name.split("\\.", 2)[0], section.acceptedKeys(), section::primaryName);
        if (!near.isEmpty()) {
            return start + near;
        }
        return settings.stream()
                .filter(setting -> Stream.concat(Stream.of(setting.name()), setting.alias().stream())
                        .anyMatch(known -> known.endsWith("." + name)))
                .findFirst()
                .map(setting -> start + "; did you mean '" + setting.name() + "'?")
                .orElseGet(() -> start + ": expected " + expectedIn(section));
    }

    private static String expectedIn(Schema.Section section) {
        return section.hasFreeKeys()
                ? "names of your choice, each with its settings below"
                : "some of " + String.join(", ", section.keys());
    }

    private static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private static String quoted(String path) {
        return path.isEmpty() ? "the file" : "'" + path + "'";
    }

    private String where(Node node) {
        return where(node.getStartMark());
    }

    private String where(Mark mark) {
        return file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
    }
}
