// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Problem;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.Values;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a {@link NodeConfig} from a file and the environment, or reports everything that is wrong with them. */
public final class ConfigLoader {
    /** Enough for tens of thousands of databases. */
    static final int FILE_BYTES_MAX = 16 << 20;

    /** A valid configuration, with warnings about questionable values. */
    public record Loaded(NodeConfig config, List<Problem> warnings) {}

    private ConfigLoader() {}

    /** Loads a file; problems refer to it by this path. */
    public static Loaded load(Path file, Map<String, String> environment) throws ConfigException {
        Path folder = file.toAbsolutePath().getParent();
        return parse(file.toString(), text(file), folder == null ? Path.of("") : folder, environment);
    }

    /**
     * Loads a configuration as {@link #load} does, but from text.
     *
     * @param name the file name to use in problems
     * @param folder the folder against which relative paths are resolved
     */
    public static Loaded parse(String name, String yaml, Path folder, Map<String, String> environment)
            throws ConfigException {
        Values values = new Values();
        List<Problem> problems = new ArrayList<>();
        YamlReader.read(Settings.ALL, name, yaml, values, problems);
        Environment.read(Settings.ALL, environment, values, problems);
        throwIfAny(problems);
        List<Problem> warnings = new ArrayList<>();
        HomePaths.expand(values, folder, environment, problems, warnings);
        NodeConfigBuilder builder = new NodeConfigBuilder(values, folder, environment, problems);
        builder.findMissing();
        throwIfAny(problems);
        builder.findContradictions(warnings);
        throwIfAny(problems);
        NodeConfig config = builder.build();
        throwIfAny(problems);
        return new Loaded(config, List.copyOf(warnings));
    }

    /**
     * Loads only the nodes' host names. Tokens and per-node settings may be missing: the machine that issues
     * certificates has the shared configuration, but perhaps none of the secrets.
     */
    public static NodeHosts hosts(Path file, Map<String, String> environment) throws ConfigException {
        Values values = new Values();
        List<Problem> problems = new ArrayList<>();
        YamlReader.read(Settings.ALL, file.toString(), text(file), values, problems);
        Environment.read(Settings.ALL, environment, values, problems);
        throwIfAny(problems);
        NodeConfigBuilder builder = new NodeConfigBuilder(values, Path.of(""), environment, problems);
        builder.findMissingOfCluster();
        throwIfAny(problems);
        return builder.hosts();
    }

    /**
     * Reads the values of another table of settings than a node's, and validates each against its type.
     *
     * @param options override the environment, which overrides the file
     */
    public static Values values(
            List<Setting<?>> settings,
            Optional<Path> file,
            Map<String, String> environment,
            List<Values.RawValue> options)
            throws ConfigException {
        Values values = new Values();
        List<Problem> problems = new ArrayList<>();
        if (file.isPresent()) {
            YamlReader.read(settings, file.get().toString(), text(file.get()), values, problems);
        } else {
            values.putSection("", "the command line");
        }
        Environment.read(settings, environment, values, problems);
        for (Values.RawValue option : options) {
            String name = option.setting().name();
            YamlReader.check(name, option.setting(), option.text(), option.where())
                    .ifPresent(problems::add);
            values.put(name, option);
        }
        throwIfAny(problems);
        return values;
    }

    private static void throwIfAny(List<Problem> problems) throws ConfigException {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private static String text(Path file) throws ConfigException {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw unreadable(file, "it is larger than " + FILE_BYTES_MAX + " bytes");
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                    .toString();
        } catch (NoSuchFileException _) {
            throw unreadable(file, "there is no such file");
        } catch (CharacterCodingException _) {
            throw unreadable(file, "it is not UTF-8");
        } catch (IOException e) {
            throw unreadable(file, FileErrors.text(e));
        }
    }

    private static ConfigException unreadable(Path file, String why) {
        return new ConfigException(List.of(new Problem(file.toString(), "cannot be read: " + why)));
    }
}
