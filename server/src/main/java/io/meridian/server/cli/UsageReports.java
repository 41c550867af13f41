// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.meridian.server.node.StartException;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian database usage} and {@code meridian database statement}. */
final class UsageReports {
    private static final String MONTH = "The month in UTC, as in 2027-01. Default: the current one.";

    private UsageReports() {}

    /** A query string of the parameters that are set. */
    private static String query(@Nullable String month, @Nullable String owner) {
        return Stream.of(parameter("month", month), parameter("owner", owner))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("&", "?", ""));
    }

    private static Optional<String> parameter(String name, @Nullable String value) {
        return Optional.ofNullable(value).map(given -> name + "=" + ApiClient.encode(given));
    }

    private static List<String> header(JsonNode answer, String... first) {
        String currency = answer.path("prices").path("currency").asText();
        return Stream.concat(
                        Stream.of(first),
                        Stream.of(
                                "READS",
                                "WRITES",
                                "SCRIPTS",
                                "BANDWIDTH",
                                "BYTE-HOURS",
                                "MESSAGES",
                                "PRODUCED",
                                "CONSUMED",
                                "DISK-BYTE-HOURS",
                                Terminal.printable("COST " + currency)))
                .toList();
    }

    /** A row for an object with the fields "usage" and, if there are prices, "cost". */
    private static List<String> row(JsonNode item, String... first) {
        JsonNode usage = item.path("usage");
        Stream<String> figures = Stream.of(
                usage.path("read_requests").asText(),
                usage.path("write_requests").asText(),
                usage.path("script_requests").asText(),
                usage.path("bandwidth_bytes").asText(),
                rounded(usage.path("byte_hours")),
                usage.path("messages").asText(),
                usage.path("produced_records").asText(),
                usage.path("consumed_records").asText(),
                rounded(usage.path("disk_byte_hours")),
                item.path("cost").path("total").asText("-"));
        return Stream.concat(Stream.of(first), figures).map(Terminal::printable).toList();
    }

    private static String rounded(JsonNode number) {
        return number.decimalValue().setScale(0, RoundingMode.HALF_EVEN).toPlainString();
    }

    @Command(name = "usage", description = "Shows a database's usage and cost by day.", mixinStandardHelpOptions = true)
    static final class OfDatabase extends ApiCommand {
        @Parameters(paramLabel = "DATABASE", description = "The database's name or id.")
        private String database = "";

        @Option(names = "--month", paramLabel = "MONTH", description = MONTH)
        private @Nullable String month;

        @Override
        JsonNode execute(ApiClient api) throws StartException, InterruptedException {
            return api.get("/v2/redis/usage/" + api.idOf(database) + query(month, null));
        }

        @Override
        void print(JsonNode answer) {
            List<List<String>> rows = new ArrayList<>(List.of(header(answer, "DAY")));
            answer.path("days").forEach(day -> rows.add(row(day, day.path("day").asText())));
            rows.add(row(answer, answer.path("month").asText()));
            DatabasePrinter.columns(rows, out());
        }
    }

    @Command(
            name = "statement",
            description = "Shows a month's usage and cost for all databases, including deleted ones.",
            mixinStandardHelpOptions = true)
    static final class OfOwner extends ApiCommand {
        @Option(names = "--month", paramLabel = "MONTH", description = MONTH)
        private @Nullable String month;

        @Option(names = "--owner", paramLabel = "OWNER", description = "For operators: only this account, or team:ID.")
        private @Nullable String owner;

        @Option(names = "--csv", description = "Prints CSV for a spreadsheet.")
        private boolean isCsv;

        @Override
        JsonNode execute(ApiClient api) throws StartException, InterruptedException {
            return isCsv
                    ? new TextNode(api.getText("/v2/billing/statement.csv" + query(month, owner)))
                    : api.get("/v2/billing/statement" + query(month, owner));
        }

        @Override
        void print(JsonNode answer) {
            if (isCsv) {
                answer.asText().lines().forEach(line -> out().print(Terminal.printable(line) + "\r\n"));
                return;
            }
            List<List<String>> rows = new ArrayList<>(List.of(header(answer, "OWNER", "DATABASE", "STATE")));
            for (JsonNode ofOwner : answer.path("owners")) {
                String name = ofOwner.path("owner").asText().isEmpty()
                        ? "(configured)"
                        : ofOwner.path("owner").asText();
                for (JsonNode line : ofOwner.path("databases")) {
                    String state = line.path("state").asText() + (line.has("incomplete") ? ", incomplete" : "");
                    rows.add(row(line, name, line.path("database_name").asText(), state));
                }
                rows.add(row(ofOwner, name, "(total)", ""));
            }
            DatabasePrinter.columns(rows, out());
        }
    }
}
