// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of an operation; repeating the request returns its newer state.
 *
 * @param message one or more lines for the operator; may be empty if there is a table
 * @param done how many of the {@code total} steps, bytes or keys are finished; both are 0 if nothing is counted
 */
public record Outcome(State state, String message, Optional<Table> table, long done, long total) {
    /** The response header that carries {@code done/total}. */
    public static final String PROGRESS_HEADER = "Meridian-Progress";

    /** Whether an operation is still running, and how it finished. */
    public enum State {
        /** Rejected or aborted. Nothing was changed, unless the message says that the operation stopped partway. */
        REFUSED(409),
        /** In progress: repeat the request. The header {@code Meridian-Progress} may give {@code done/total}. */
        UNDER_WAY(202),
        /** Finished with success. */
        DONE(200),
        /** Finished, but some parts could not be checked or carried out. */
        INCOMPLETE(424),
        /** Finished, and the check found a problem. */
        FAILED(422);

        private final int httpStatus;

        State(int httpStatus) {
            this.httpStatus = httpStatus;
        }

        /** The status of the admin port's response. */
        public int httpStatus() {
            return httpStatus;
        }

        /** The name in a JSON response. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Outcome(State state, String message) {
        this(state, message, Optional.empty(), 0, 0);
    }

    public static Outcome refused(String message) {
        return new Outcome(State.REFUSED, message);
    }

    public static Outcome inProgress(String message) {
        return new Outcome(State.UNDER_WAY, message);
    }

    public static Outcome done(String message) {
        return new Outcome(State.DONE, message);
    }

    public Outcome with(Table rows) {
        return new Outcome(state, message, Optional.of(rows), done, total);
    }

    /** Adds a progress count, which the command line draws as a bar. */
    public Outcome withProgress(long soFar, long ofAll) {
        return new Outcome(state, message, table, soFar, ofAll);
    }

    /** The table, followed by the message. */
    public String text() {
        return table.map(Table::text).orElse("") + (message.isEmpty() ? "" : message + "\n");
    }

    /** An object with {@code state}, {@code message} and, if there is a table, {@code rows}. */
    public String json() {
        StringWriter page = new StringWriter();
        try (JsonGenerator out = new JsonFactory().createGenerator(page)) {
            out.writeStartObject();
            out.writeStringField("state", state.word());
            out.writeStringField("message", message);
            if (table.isPresent()) {
                out.writeFieldName("rows");
                table.get().writeTo(out);
            }
            out.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return page + "\n";
    }
}
