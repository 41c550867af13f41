// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import io.meridian.engine.Bytes;
import io.meridian.engine.NewerVersionException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fixed set of operations, which are records with one generic interface whose argument is the type of their result.
 * Logs name each by its simple class name, which must therefore never change. Thread-safe.
 */
public final class RecordTypes {
    private static final ClassValue<Codec<Object>> RESULTS = new ClassValue<>() {
        @Override
        protected Codec<Object> computeValue(Class<?> operation) {
            return Codec.ofType(resultTypeOf(operation));
        }
    };

    private final String kind;
    private final List<Class<?>> all;
    private final Map<String, Class<?>> byName;

    /** @param kind names the operations in errors, such as "queue operation" */
    public RecordTypes(String kind, Stream<List<Class<?>>> groups) {
        this.kind = kind;
        this.all = groups.flatMap(List::stream).toList();
        this.byName = all.stream().collect(Collectors.toUnmodifiableMap(Class::getSimpleName, type -> type));
    }

    /** The classes that are nested in another, and implement an interface. */
    public static List<Class<?>> nestedIn(Class<?> outer, Class<?> implemented) {
        return Arrays.stream(outer.getDeclaredClasses())
                .filter(implemented::isAssignableFrom)
                .toList();
    }

    public List<Class<?>> all() {
        return all;
    }

    public static Bytes encode(Object operation) {
        return Codec.ofType(operation.getClass()).encode(operation);
    }

    /** Throws CorruptBytesException for an unknown name or malformed content. */
    public Object decode(String name, Bytes content) {
        return Codec.ofType(named(name)).decode(content);
    }

    /** Throws NewerVersionException for an unknown name. */
    public Class<?> named(String name) {
        Class<?> type = byName.get(name);
        if (type == null) {
            throw NewerVersionException.unknown("the " + kind + " " + name);
        }
        return type;
    }

    public static Type resultTypeOf(Class<?> operation) {
        return ((ParameterizedType) operation.getGenericInterfaces()[0]).getActualTypeArguments()[0];
    }

    public static Codec<Object> resultCodecOf(Object operation) {
        return RESULTS.get(operation.getClass());
    }
}
