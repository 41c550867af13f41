// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Values;

/** The log level and format. */
public record LoggingSettings(LogLevel level, LogFormat format) {
    /** The lowest severity that is logged. */
    public enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }

    /** The log's output format. */
    public enum LogFormat {
        /** Human-readable lines. */
        TEXT,
        /** One JSON object per line. */
        JSON
    }

    static LoggingSettings of(Values values) {
        return new LoggingSettings(values.get(Settings.LOG_LEVEL), values.get(Settings.LOG_FORMAT));
    }
}
