// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.usage;

import io.meridian.control.usage.Prices;
import io.meridian.control.usage.Statement;
import io.meridian.engine.database.UsageByDay.Amounts;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a statement as CSV (RFC 4180), such that a spreadsheet neither evaluates nor converts a name. */
final class StatementCsv {
    static final String CONTENT_TYPE = "text/csv; charset=utf-8; header=present";

    private static final String HEADER =
            "month,owner,database_id,database_name,state,incomplete,requests,read_requests,"
                    + "write_requests,script_requests,other_commands,bandwidth_bytes,byte_hours,messages,message_attempts,"
                    + "message_bytes,produced_records,produced_bytes,consumed_records,disk_byte_hours,currency,"
                    + "requests_cost,bandwidth_cost,storage_cost,messages_cost,records_cost,disk_cost,total_cost";

    private static final String END_OF_ROW = "\r\n";

    /** Text that starts with a letter, but that a spreadsheet takes for a boolean or a date. */
    private static final Pattern CONVERTED = Pattern.compile(
            "(true|false)\\s*|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}[-/ .,]*[0-9][-/ .,:0-9]*",
            Pattern.CASE_INSENSITIVE);

    /**
     * The start of a formula after a character at which a spreadsheet may split a cell despite the quotes, as it does
     * in locales that expect semicolons. Some also accept the full-width forms.
     */
    private static final Pattern INNER_FORMULA =
            Pattern.compile("([;\\t\\r\\n][\\s\"]*+)([-=+@\\uFF0D\\uFF1D\\uFF0B\\uFF20])");

    private StatementCsv() {}

    static String of(Statement statement) {
        StringBuilder csv = new StringBuilder(HEADER).append(END_OF_ROW);
        for (Statement.Line line : statement.lines()) {
            Amounts traffic = line.usage().traffic();
            Stream<Object> usage = Stream.of(
                    statement.month(),
                    text(line.owner()),
                    line.uuid(),
                    text(line.label()),
                    line.subject().word(),
                    line.isIncomplete(),
                    traffic.commands(),
                    traffic.reads(),
                    traffic.writes(),
                    traffic.scripts(),
                    traffic.others(),
                    traffic.bandwidthBytes(),
                    line.usage().byteHours().toPlainString(),
                    line.usage().queue().published(),
                    line.usage().queue().attempts(),
                    line.usage().queue().bytes(),
                    line.usage().topics().producedRecords(),
                    line.usage().topics().producedBytes(),
                    traffic.consumedRecords(),
                    line.usage().diskByteHours().toPlainString(),
                    statement.prices().map(Prices::currency).orElse(""));
            Stream<String> costs = statement
                    .costOf(List.of(line))
                    .map(cost -> Stream.of(
                                    cost.requests(),
                                    cost.bandwidth(),
                                    cost.storage(),
                                    cost.messages(),
                                    cost.records(),
                                    cost.disk(),
                                    cost.total())
                            .map(BigDecimal::toPlainString))
                    .orElseGet(() -> Stream.of("", "", "", "", "", "", ""));
            csv.append(Stream.concat(usage, costs).map(String::valueOf).collect(Collectors.joining(",")))
                    .append(END_OF_ROW);
        }
        return csv.toString();
    }

    /** Quotes a name, and marks it with an apostrophe if it could be read as a formula, number, date or boolean. */
    static String text(String name) {
        boolean isPlain = name.isEmpty()
                || (Character.isLetter(name.codePointAt(0))
                        && !CONVERTED.matcher(name).matches());
        String marked = (isPlain ? "" : "'") + INNER_FORMULA.matcher(name).replaceAll("$1'$2");
        return '"' + marked.replace("\"", "\"\"") + '"';
    }
}
