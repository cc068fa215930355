package io.sluice.testsupport;

import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures the heap that some objects keep alive, by following their fields. The JVM's used heap is no such measure: it
 * also changes when classes are loaded, and when the caches and threads of earlier tests expire.
 *
 * <p>The sizes are those of HotSpot with compressed pointers. Static fields, soft and weak references, and whatever
 * only a thread holds do not count. No other thread may change the objects during a measurement.
 */
public final class ReachableHeap {
    private static final int OBJECT_HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int POINTER_BYTES = 4;
    private static final int ALIGNMENT_BYTES = 8;
    private static final Map<Class<?>, Integer> PRIMITIVE_BYTES = Map.of(
            boolean.class,
            1,
            byte.class,
            1,
            char.class,
            2,
            short.class,
            2,
            int.class,
            4,
            float.class,
            4,
            long.class,
            8,
            double.class,
            8);

    /** The fields of these types lead to the rest of the JVM. */
    private static final List<Class<?>> BOUNDARIES =
            List.of(Class.class, ClassLoader.class, Module.class, Thread.class, ThreadGroup.class, Reference.class);

    private final Map<Class<?>, Layout> layouts = new HashMap<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> unvisited = new ArrayDeque<>();

    private record Layout(long bytes, List<Pointer> pointers) {}

    private interface Pointer {
        @Nullable
        Object in(Object owner) throws ReflectiveOperationException;
    }

    private ReachableHeap() {}

    /** Returns the size of the roots and of all objects that they refer to. Each object counts once. */
    public static long bytes(Object... roots) {
        ReachableHeap heap = new ReachableHeap();
        List.of(roots).forEach(heap::discover);
        try {
            long sum = 0;
            while (!heap.unvisited.isEmpty()) {
                sum += (heap.visit(heap.unvisited.pop()) + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
            }
            return sum;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JVM does not allow reading the fields of its classes", e);
        }
    }

    private void discover(@Nullable Object object) {
        if (object != null && seen.add(object)) {
            unvisited.push(object);
        }
    }

    /** Discovers what the object refers to, and returns its own size without padding. */
    private long visit(Object object) throws ReflectiveOperationException {
        Class<?> type = object.getClass();
        if (object instanceof Object[] elements) {
            for (Object element : elements) {
                discover(element);
            }
        }
        if (type.isArray()) {
            return ARRAY_HEADER_BYTES + Array.getLength(object) * valueBytes(type.getComponentType());
        }
        Layout layout = layouts.get(type);
        if (layout == null) {
            layout = layoutOf(type);
            layouts.put(type, layout);
        }
        for (Pointer pointer : layout.pointers) {
            discover(pointer.in(object));
        }
        return layout.bytes;
    }

    private static long valueBytes(Class<?> type) {
        return PRIMITIVE_BYTES.getOrDefault(type, POINTER_BYTES);
    }

    private static Layout layoutOf(Class<?> type) throws ReflectiveOperationException {
        // Nothing can read the fields of the JDK's own lambdas, such as that of Comparator.comparing.
        boolean isBoundary = BOUNDARIES.stream().anyMatch(boundary -> boundary.isAssignableFrom(type))
                || (type.isHidden() && type.getModule().isNamed());
        long bytes = OBJECT_HEADER_BYTES;
        List<Pointer> pointers = new ArrayList<>();
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    bytes += valueBytes(field.getType());
                    if (!isBoundary && !field.getType().isPrimitive()) {
                        pointers.add(field.trySetAccessible() ? field::get : closedPointer(field));
                    }
                }
            }
        }
        return new Layout(bytes, pointers);
    }

    /** Opening the JDK's packages for reflection instead would change how Netty and Hazelcast behave in all tests. */
    private static Pointer closedPointer(Field field) throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Unsafe");
        Field instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
        Method read = type.getMethod("getObject", Object.class, long.class);
        return owner -> read.invoke(unsafe, owner, offset);
    }
}
