package io.sluice.vertxaccess;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Reads and replaces private fields of Vert.x. */
final class PrivateFields {
    private PrivateFields() {}

    static @Nullable Object read(Class<?> type, String name, Object owner) {
        try {
            return field(type, name).get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static void write(String name, Object owner, Object value) {
        try {
            field(owner.getClass(), name).set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("this version of Vert.x has no " + type.getName() + "." + name, e);
        }
    }
}
