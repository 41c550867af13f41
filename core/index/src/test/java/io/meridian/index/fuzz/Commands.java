// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A sequence of commands, as the fuzzer's bytes and as a line of a corpus.
 *
 * <p>In the bytes, 0x1F ends an argument and 0x1E a command. An argument whose first byte cannot start UTF-8 stands for
 * an extreme value, so that changing one byte reaches it. A line is quoted as for redis-cli, with {@code ;;} between
 * commands.
 */
record Commands(List<List<Bytes>> all) {
    static final List<String> EXTREMES = List.of(("0 -1 1 2 -0 255 256 65535 65536 1000000 2147483647 2147483648"
                    + " -2147483648 -2147483649 4294967295 4294967296 9007199254740993 4611686018427387904"
                    + " 9223372036854775806 9223372036854775807 -9223372036854775807 -9223372036854775808"
                    + " 9223372036854775808 18446744073709551614 18446744073709551615 0.5 0.9999999999999999 1e-45 1e-300"
                    + " 4.9e-324 3.4e38 -3.4e38 1e39 1.7976931348623157e308 -1.7976931348623157e308 1e999999999"
                    + " 1e-999999999 inf -inf nan  * - +")
            .split(" "));

    private static final int END_OF_ARGUMENT = 0x1F;
    private static final int END_OF_COMMAND = 0x1E;
    private static final Bytes BETWEEN_COMMANDS = Bytes.of(";;");

    static Commands of(byte[] input) {
        List<List<Bytes>> all = new ArrayList<>();
        List<Bytes> command = new ArrayList<>();
        int start = 0;
        for (int at = 0; at <= input.length; at++) {
            boolean endsCommand = at == input.length || input[at] == END_OF_COMMAND;
            if (endsCommand || input[at] == END_OF_ARGUMENT) {
                boolean isExtreme = at > start && (input[start] & 0xC0) == 0x80;
                command.add(
                        isExtreme
                                ? Bytes.of(EXTREMES.get((input[start] & 0x3F) % EXTREMES.size()))
                                : Bytes.of(input, start, at - start));
                start = at + 1;
            }
            if (endsCommand) {
                all.add(command);
                command = new ArrayList<>();
            }
        }
        return new Commands(all);
    }

    static Commands of(String line) {
        List<List<Bytes>> all = new ArrayList<>();
        all.add(new ArrayList<>());
        for (Bytes word : CommandLine.split(line)) {
            if (word.equals(BETWEEN_COMMANDS)) {
                all.add(new ArrayList<>());
            } else {
                all.getLast().add(word);
            }
        }
        return new Commands(all);
    }

    byte[] toInput() {
        ByteWriter out = new ByteWriter(64);
        for (List<Bytes> command : all) {
            for (int i = 0; i < command.size(); i++) {
                Bytes word = command.get(i);
                out.raw(word.array(), word.offset(), word.length());
                out.u8(i == command.size() - 1 ? END_OF_COMMAND : END_OF_ARGUMENT);
            }
        }
        return out.toBytes().slice(0, out.length() - 1).toArray();
    }

    String toLine() {
        return all.stream().map(CommandLine::join).collect(Collectors.joining(" ;; "));
    }

    Stream<Bytes> words() {
        return all.stream().flatMap(List::stream);
    }
}
