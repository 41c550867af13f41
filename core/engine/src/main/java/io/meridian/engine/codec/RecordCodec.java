// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.NewerVersionException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;

/** The codec of a record, which it reads and builds through method handles. */
final class RecordCodec extends Codec<Object> {
    private static final ClassValue<RecordCodec> ALL = new ClassValue<>() {
        @Override
        protected RecordCodec computeValue(Class<?> type) {
            try {
                return new RecordCodec(type);
            } catch (ReflectiveOperationException failed) {
                throw new IllegalArgumentException("cannot encode " + type.getName(), failed);
            }
        }
    };

    private final String name;
    private final List<Codec<Object>> components = new ArrayList<>();
    private final MethodHandle[] accessors;
    private final int[] levels;
    private final MethodHandle constructor;

    private RecordCodec(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] declared = type.getRecordComponents();
        if (declared.length >= Long.SIZE) {
            throw new IllegalArgumentException(type.getName() + " has too many components");
        }
        this.name = type.getSimpleName();
        this.accessors = new MethodHandle[declared.length];
        this.levels = new int[declared.length];
        Class<?>[] parameters = new Class<?>[declared.length];
        for (int i = 0; i < declared.length; i++) {
            components.add(ofType(declared[i].getGenericType()));
            FromLevel from = declared[i].getAnnotation(FromLevel.class);
            levels[i] = from == null ? 0 : from.value();
            parameters[i] = declared[i].getType();
            Method accessor = declared[i].getAccessor();
            accessor.setAccessible(true);
            accessors[i] = MethodHandles.lookup().unreflect(accessor).asType(MethodType.genericMethodType(1));
        }
        Constructor<?> canonical = type.getDeclaredConstructor(parameters);
        canonical.setAccessible(true);
        this.constructor = MethodHandles.lookup()
                .unreflectConstructor(canonical)
                .asSpreader(Object[].class, declared.length)
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    static RecordCodec forRecord(Class<?> type) {
        return ALL.get(type);
    }

    int levelOf(Object record) {
        int level = 0;
        for (int i = 0; i < levels.length; i++) {
            Object value = component(record, i);
            if (!components.get(i).isAbsent(value)) {
                level = Math.max(level, Math.max(levels[i], featureLevelOf(value)));
            }
        }
        return level;
    }

    @Override
    void write(ByteWriter out, Object record) {
        Object[] values = new Object[accessors.length];
        long present = 0;
        for (int i = 0; i < values.length; i++) {
            values[i] = component(record, i);
            present |= components.get(i).isAbsent(values[i]) ? 0 : 1L << i;
        }
        out.varint(present);
        for (int i = 0; i < values.length; i++) {
            if ((present & (1L << i)) != 0) {
                components.get(i).write(out, values[i]);
            }
        }
    }

    @Override
    Object read(ByteReader in) {
        long present = in.varint();
        if (present >>> accessors.length != 0) {
            throw NewerVersionException.unknown("a component of " + name);
        }
        Object[] values = new Object[accessors.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (present & (1L << i)) == 0
                    ? components.get(i).absent()
                    : components.get(i).read(in);
        }
        return build(values);
    }

    @Override
    Object absent() {
        return build(components.stream().map(Codec::absent).toArray());
    }

    @Override
    boolean isAbsent(Object value) {
        return false;
    }

    private Object component(Object record, int index) {
        try {
            return (Object) accessors[index].invokeExact(record);
        } catch (RuntimeException | Error failed) {
            throw failed;
        } catch (Throwable impossible) {
            throw new IllegalStateException("an accessor of " + name + " threw a checked exception", impossible);
        }
    }

    private Object build(Object[] values) {
        try {
            return (Object) constructor.invokeExact(values);
        } catch (RuntimeException | Error failed) {
            throw failed;
        } catch (Throwable impossible) {
            throw new IllegalStateException("the constructor of " + name + " threw a checked exception", impossible);
        }
    }
}
