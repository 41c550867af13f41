// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes each target with Jazzer, in a process with a capped heap and a cap on the time of one input.
 *
 * <p>{@code -Dfuzz.targets=json,dump} selects targets, and {@code -Dfuzz.seconds} sets the time for each. The inputs
 * that reached new code stay in {@code target/fuzz}, and the next run continues from them.
 */
@Tag("long")
@Tag("scaled")
final class JazzerTest {
    private static final int SECONDS = Integer.getInteger("fuzz.seconds", 60);
    private static final int INPUT_SECONDS_MAX = 30;
    private static final int INPUT_BYTES_MAX = 1024;

    /** Far fewer edges mean that Jazzer could not instrument the classes, and fuzzes blindly. */
    private static final int EDGES_MIN = 1_000;

    /** Only the code that input reaches in new ways. The keyspace and the snapshots would take most of the time. */
    private static final String INSTRUMENTED = Stream.of(
                    "engine.family.**",
                    "engine.rdb.**",
                    "engine.option.**",
                    "engine.Glob",
                    "engine.LongDouble",
                    "engine.Numbers",
                    "index.document.**",
                    "index.redis.**",
                    "index.upstash.**")
            .map(name -> "io.meridian." + name)
            .collect(Collectors.joining(":"));

    private static final Pattern DONE = Pattern.compile("#\\d+\\s+DONE\\s+cov: (\\d+).*");
    private static final Pattern TOKEN = Pattern.compile("[$@]?[A-Za-z_.]{2,24}[(:]?");

    static List<String> targets() {
        return Target.chosenOf(Target.ALL);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void noInputCausesAFault(String name, @TempDir Path scratch) throws IOException {
        Path folder = SourceTree.ROOT.resolve("core/index/target/fuzz").resolve(name);
        Path corpus = Files.createDirectories(folder.resolve("corpus"));
        Path findings = Files.createDirectory(scratch.resolve("findings"));
        try (Target target = Target.named(name)) {
            List<byte[]> seeds = new ArrayList<>(target.seeds());
            Corpus.named(name).findings().forEach(line -> seeds.add(target.inputOf(line)));
            for (int i = 0; i < seeds.size(); i++) {
                Files.write(corpus.resolve("seed-" + i), seeds.get(i));
            }
            Files.write(scratch.resolve("dictionary"), dictionaryOf(name));

            Program.Result result =
                    CappedJvm.run(scratch, Duration.ofSeconds(SECONDS).plusMinutes(4), command(name, corpus, scratch));

            Path log = Files.writeString(folder.resolve("jazzer.log"), result.output());
            List<String> lines = new ArrayList<>();
            try (Stream<Path> files = Files.list(findings)) {
                for (Path file : files.toList()) {
                    lines.add(target.lineOf(Files.readAllBytes(file)));
                }
            }
            Files.write(folder.resolve("findings.txt"), lines);
            assertThat(lines)
                    .as("inputs to add to the findings in %s.txt; see %s", name, log)
                    .isEmpty();
            Matcher done = DONE.matcher(result.output());
            assertThat(result.status() == 0 && done.find())
                    .as("Jazzer has finished; see %s", log)
                    .isTrue();
            System.out.println(name + ": " + done.group());
            assertThat(Integer.parseInt(done.group(1))).as("edges covered").isGreaterThan(EDGES_MIN);
        }
    }

    private static List<String> command(String name, Path corpus, Path scratch) {
        int seed = (int) Suite.firstSeed() & Integer.MAX_VALUE;
        System.out.println(name + ": seed " + seed);
        return List.of(
                "-XX:+EnableDynamicAgentLoading",
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + name,
                "--instrumentation_includes=" + INSTRUMENTED,
                "--instrumentation_excludes=io.meridian.engine.rdb.Crc64",
                "--custom_hook_includes=" + INSTRUMENTED,
                "--keep_going=20",
                "-seed=" + seed,
                "-max_total_time=" + SECONDS,
                "-timeout=" + INPUT_SECONDS_MAX,
                "-report_slow_units=" + INPUT_SECONDS_MAX,
                "-max_len=" + INPUT_BYTES_MAX,
                "-dict=" + scratch.resolve("dictionary"),
                "-artifact_prefix=" + scratch.resolve("findings") + "/",
                corpus.toString());
    }

    /** The keywords of the seeds, extreme numbers and unusual text, in libFuzzer's format. */
    private static List<String> dictionaryOf(String name) {
        Stream<Bytes> texts = Stream.concat(
                        Commands.EXTREMES.stream(),
                        Corpus.named(name).seeds().stream()
                                .flatMap(line -> TOKEN.matcher(line).results())
                                .map(token -> token.group()))
                .map(Bytes::of);
        Stream<Bytes> words = Target.COMMANDS.contains(name)
                ? Stream.concat(texts, Stretch.UNUSUAL.stream())
                : DumpTarget.EXTREMES.stream();
        return words.filter(word -> !word.isEmpty())
                .distinct()
                .map(word -> '"' + HexFormat.of().withPrefix("\\x").formatHex(word.toArray()) + '"')
                .toList();
    }
}
