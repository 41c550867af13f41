// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

/** What a command does with a key: Redis' key-spec flags, in the order of COMMAND INFO. */
public enum KeyFlag {
    /** Only reads the key. */
    RO("RO"),
    /** Reads and modifies the value. */
    RW("RW"),
    /** Overwrites the value without reading it. */
    OW("OW"),
    /** Removes the key. */
    RM("RM"),

    /** Returns or copies some of the value. */
    ACCESS("access"),
    UPDATE("update"),
    INSERT("insert"),
    DELETE("delete"),

    /** Occupies a key position but is not a key: a channel. */
    NOT_KEY("not_key"),
    /** The spec may miss some keys. */
    INCOMPLETE("incomplete"),
    /** The access depends on options: SET reads only with GET. */
    VARIABLE_FLAGS("variable_flags");

    private final String text;

    KeyFlag(String text) {
        this.text = text;
    }

    /** The flag as COMMAND INFO prints it. */
    public String text() {
        return text;
    }
}
