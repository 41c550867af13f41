// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.testkit.Suite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replaces the seeds' numbers with extreme ones. An overflow takes no new branch, so coverage does not lead to it. */
@Tag("scaled")
final class ExtremesTest {
    private static final Pattern NUMBER = Pattern.compile("(?<![A-Za-z\\d])-?\\d+(\\.\\d+)?(e\\d+)?");
    private static final int INPUTS_OF_A_SEED_MAX = Suite.scaled(2, Integer.MAX_VALUE);
    private static final int COMBINATIONS = 100;
    private static final int FRAMES_SHOWN = 6;

    static List<String> targets() {
        return Target.chosenOf(
                Stream.concat(Target.COMMANDS.stream(), Stream.of("dump")).toList());
    }

    @ParameterizedTest
    @MethodSource("targets")
    void noNumberCausesAFault(String name) {
        long firstSeed = Suite.firstSeed();
        System.out.println(name + ": seed " + firstSeed);
        Random random = new Random(firstSeed);
        // One input for each seed and place that throws.
        Map<String, String> faults = new TreeMap<>();
        try (Target target = Target.named(name)) {
            for (byte[] seed : target.seeds()) {
                List<byte[]> inputs = name.equals("dump") ? ofPayload(seed) : ofCommands(seed, random);
                Collections.shuffle(inputs, random);
                for (byte[] input : inputs.subList(0, Math.min(inputs.size(), INPUTS_OF_A_SEED_MAX))) {
                    try {
                        var _ = target.run(input);
                    } catch (RuntimeException | AssertionError fault) {
                        String place = Stream.of(fault.getStackTrace())
                                .limit(FRAMES_SHOWN)
                                .toList()
                                .toString();
                        faults.putIfAbsent(
                                target.lineOf(seed) + place,
                                "\n" + target.lineOf(input) + "\n    " + fault + " at " + place);
                    }
                }
            }
        }
        assertThat(faults.values()).isEmpty();
    }

    /** Each extreme in the place of each number, and some inputs with several extremes. */
    private static List<byte[]> ofCommands(byte[] seed, Random random) {
        String text = new String(seed, StandardCharsets.ISO_8859_1);
        List<MatchResult> numbers = NUMBER.matcher(text).results().toList();
        List<byte[]> inputs = new ArrayList<>();
        for (MatchResult number : numbers) {
            for (String extreme : Commands.EXTREMES) {
                inputs.add((text.substring(0, number.start()) + extreme + text.substring(number.end()))
                        .getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        for (int i = 0; numbers.size() > 1 && i < COMBINATIONS; i++) {
            inputs.add(NUMBER.matcher(text)
                    .replaceAll(number -> random.nextInt(numbers.size()) < 2
                            ? Commands.EXTREMES.get(random.nextInt(Commands.EXTREMES.size()))
                            : number.group())
                    .getBytes(StandardCharsets.ISO_8859_1));
        }
        return inputs;
    }

    /** Each extreme at each offset, in the place of one byte and of as many bytes as it has. */
    private static List<byte[]> ofPayload(byte[] seed) {
        List<byte[]> inputs = new ArrayList<>();
        for (int at = 1; at < seed.length; at++) {
            for (Bytes extreme : DumpTarget.EXTREMES) {
                inputs.add(replaced(seed, at, at + 1, extreme));
                if (extreme.length() > 1 && at + extreme.length() <= seed.length) {
                    inputs.add(replaced(seed, at, at + extreme.length(), extreme));
                }
            }
        }
        return inputs;
    }

    private static byte[] replaced(byte[] all, int from, int to, Bytes part) {
        ByteWriter out = new ByteWriter(all.length + part.length());
        out.raw(all, 0, from);
        out.raw(part.array(), part.offset(), part.length());
        out.raw(all, to, all.length - to);
        return out.toArray();
    }
}
