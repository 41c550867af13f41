// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.json;

/** JSON tokens, named as in lua-cjson's error messages. */
enum JsonToken {
    OBJECT_BEGIN("T_OBJ_BEGIN"),
    OBJECT_END("T_OBJ_END"),
    LIST_BEGIN("T_ARR_BEGIN"),
    LIST_END("T_ARR_END"),
    STRING("T_STRING"),
    NUMBER("T_NUMBER"),
    BOOLEAN("T_BOOLEAN"),
    NULL("T_NULL"),
    COLON("T_COLON"),
    COMMA("T_COMMA"),
    END("T_END"),
    INVALID("T_ERROR");

    final String text;

    JsonToken(String text) {
        this.text = text;
    }
}
