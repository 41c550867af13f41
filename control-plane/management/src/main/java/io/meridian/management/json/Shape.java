// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a Java type. A record is an object whose field names are in snake case; a component that is not
 * {@code @Nullable} is required.
 */
public sealed interface Shape {
    /** A string, a number or a boolean. */
    enum Scalar implements Shape {
        STRING("a string"),
        INT32("an integer of at most 32 bits"),
        INT64("an integer of at most 64 bits"),
        NUMBER("a number"),
        BOOLEAN("true or false");

        private final String expected;

        Scalar(String expected) {
            this.expected = expected;
        }

        private boolean accepts(JsonNode value) {
            return switch (this) {
                case STRING -> value.isTextual();
                case INT32 -> value.isIntegralNumber() && value.canConvertToInt();
                case INT64 -> value.isIntegralNumber() && value.canConvertToLong();
                case NUMBER -> value.isNumber();
                case BOOLEAN -> value.isBoolean();
            };
        }
    }

    /** An array. */
    record ListOf(Shape element) implements Shape {}

    /** An object with arbitrary field names. */
    record MapOf(Shape value) implements Shape {}

    /** An object with known fields. Others are ignored, unless its type is {@link Closed}. */
    record Struct(Class<?> type, List<Field> fields) implements Shape {}

    /** One field of an object; its description may be empty. */
    record Field(String name, Shape shape, boolean isRequired, String description) {}

    /** Throws IllegalArgumentException for a type that has no JSON form here. Recursive types have none. */
    static Shape of(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            if (generic.getRawType().equals(List.class)) {
                return new ListOf(of(arguments[0]));
            }
            if (generic.getRawType().equals(Map.class) && arguments[0].equals(String.class)) {
                return new MapOf(of(arguments[1]));
            }
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            return structOf(plain);
        }
        return switch (type.getTypeName()) {
            case "java.lang.String" -> Scalar.STRING;
            case "int", "java.lang.Integer" -> Scalar.INT32;
            case "long", "java.lang.Long" -> Scalar.INT64;
            case "double", "java.lang.Double", "java.math.BigDecimal" -> Scalar.NUMBER;
            case "boolean", "java.lang.Boolean" -> Scalar.BOOLEAN;
            default -> throw new IllegalArgumentException("the API cannot use the type " + type.getTypeName());
        };
    }

    private static Struct structOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Doc doc = component.getAnnotation(Doc.class);
            fields.add(new Field(
                    Json.nameOf(component),
                    of(component.getGenericType()),
                    !component.getAnnotatedType().isAnnotationPresent(Nullable.class),
                    doc == null ? "" : doc.value()));
        }
        return new Struct(type, List.copyOf(fields));
    }

    /**
     * Checks a value without any coercion. The message of the IllegalArgumentException quotes nothing from the value,
     * which may hold a secret.
     *
     * @param path the value's field; empty for the whole body
     */
    default void check(JsonNode value, String path) {
        switch (this) {
            case Scalar scalar -> require(scalar.accepts(value), path, scalar.expected);
            case ListOf(Shape element) -> {
                require(value.isArray(), path, "an array");
                value.forEach(each -> element.check(each, path + "[]"));
            }
            case MapOf(Shape element) -> {
                require(value.isObject(), path, "an object");
                value.forEach(each -> element.check(each, path + ".*"));
            }
            case Struct struct -> {
                require(value.isObject(), path, "an object");
                if (struct.type().isAnnotationPresent(Closed.class)) {
                    List<String> names =
                            struct.fields().stream().map(Field::name).toList();
                    if (!value.propertyStream().allMatch(given -> names.contains(given.getKey()))) {
                        throw new IllegalArgumentException(
                                "'" + path + "' has an unknown field; its fields are " + String.join(", ", names));
                    }
                }
                for (Field field : struct.fields()) {
                    String below = path.isEmpty() ? field.name() : path + "." + field.name();
                    if (value.hasNonNull(field.name())) {
                        field.shape().check(value.get(field.name()), below);
                    } else if (field.isRequired()) {
                        throw new IllegalArgumentException("'" + below + "' is missing");
                    }
                }
            }
        }
    }

    private static void require(boolean isValid, String path, String expected) {
        if (!isValid) {
            throw new IllegalArgumentException(
                    (path.isEmpty() ? "the body" : "'" + path + "'") + " must be " + expected);
        }
    }
}
