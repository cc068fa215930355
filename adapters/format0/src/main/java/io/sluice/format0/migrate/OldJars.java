package io.sluice.format0.migrate;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes of format 0, in a class loader of their own. They have the names of today's classes, so they are reached
 * by reflection. That release never changes, and so neither do the names used here. <em>Confined to:</em> one thread.
 */
final class OldJars implements Closeable {
    /** Later releases have renamed or moved these classes. */
    private static final List<String> MARKS =
            List.of("io/sluice/queuegroups/machine/WaitingRoom.class", "io/sluice/queuegroups/machine/Moves.class");

    private static final String REMEDY =
            ": check out commit 2b4fd87a, run `./sluice config print` there to build it, and give that directory";

    private final URLClassLoader loader;
    private final Map<Signature, Method> methods = new HashMap<>();

    private record Signature(Class<?> type, String name, int parameterCount) {}

    private OldJars(URLClassLoader loader) {
        this.loader = loader;
    }

    /** @param release a built checkout, or a folder with its jars in {@code lib} */
    static OldJars open(Path release) throws IOException {
        Path lib = Stream.of("app/target/dist/lib", "lib")
                .map(release::resolve)
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow(() -> new IOException("--release " + release + " holds no built release" + REMEDY));
        List<URL> jars = new ArrayList<>();
        for (Path file : Folders.list(lib)) {
            // Without a logger, the old classes print nothing between the lines of progress.
            if (file.toString().endsWith(".jar") && !Folders.name(file).startsWith("logback-")) {
                jars.add(file.toUri().toURL());
            }
        }
        URLClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        if (MARKS.stream().anyMatch(mark -> loader.findResource(mark) == null)) {
            loader.close();
            throw new IOException("--release " + release + " is not the release of format 0" + REMEDY);
        }
        return new OldJars(loader);
    }

    /** A class, for its constructors and static members. */
    Old type(String name) {
        try {
            return new Old(loader.loadClass(name), null);
        } catch (ClassNotFoundException e) {
            throw failure(e);
        }
    }

    Old wrap(Object value) {
        return new Old(value.getClass(), value);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }

    private static RuntimeException failure(ReflectiveOperationException e) {
        Throwable cause = e instanceof InvocationTargetException ? Objects.requireNonNull(e.getCause()) : e;
        return new UncheckedIOException(
                cause instanceof IOException io ? io : new IOException("the older release failed: " + cause, cause));
    }

    /** An object of the older release, or one of its classes. Its failures are {@link UncheckedIOException}s. */
    final class Old {
        private final Class<?> type;
        private final @Nullable Object value;

        private Old(Class<?> type, @Nullable Object value) {
            this.type = type;
            this.value = value;
        }

        /** Calls the constructor with that many parameters. */
        Old make(Object... arguments) {
            try {
                Constructor<?> constructor = choose(Arrays.stream(type.getDeclaredConstructors()), arguments.length);
                return wrap(constructor.newInstance(unwrap(arguments)));
            } catch (ReflectiveOperationException e) {
                throw failure(e);
            }
        }

        /** Calls the method of that name with that many parameters; the public one, if there are two. */
        Old call(String name, Object... arguments) {
            try {
                Signature signature = new Signature(type, name, arguments.length);
                Method method = methods.get(signature);
                if (method == null) {
                    Stream<Method> all = Arrays.stream(type.getDeclaredMethods());
                    method = choose(all.filter(each -> each.getName().equals(name)), arguments.length);
                    methods.put(signature, method);
                }
                return wrapResult(method.invoke(value, unwrap(arguments)));
            } catch (ReflectiveOperationException e) {
                throw failure(e);
            }
        }

        Old field(String name) {
            try {
                Field field = type.getDeclaredField(name);
                field.setAccessible(true);
                return wrapResult(field.get(value));
            } catch (ReflectiveOperationException e) {
                throw failure(e);
            }
        }

        long number(String method) {
            return call(method).as(Number.class).longValue();
        }

        int count(String method) {
            return call(method).as(Integer.class);
        }

        boolean is(String method) {
            return call(method).as(Boolean.class);
        }

        String text(String method) {
            return String.valueOf(call(method).value);
        }

        boolean isNull() {
            return value == null;
        }

        <T> T as(Class<T> wanted) {
            return wanted.cast(Objects.requireNonNull(value));
        }

        /** The elements of an iterable, or the values of a map. */
        List<Old> elements() {
            Iterable<?> all = value instanceof Map<?, ?> map ? map.values() : as(Iterable.class);
            List<Old> elements = new ArrayList<>();
            all.forEach(element -> elements.add(wrap(element)));
            return elements;
        }

        List<String> texts() {
            return elements().stream().map(text -> text.as(String.class)).toList();
        }

        private Old wrapResult(@Nullable Object result) {
            return result == null ? new Old(Void.class, null) : wrap(result);
        }

        private <T extends Executable> T choose(Stream<T> candidates, int parameterCount) throws NoSuchMethodException {
            T found = candidates
                    .filter(each -> each.getParameterCount() == parameterCount && !each.isSynthetic())
                    .max(Comparator.comparing(each -> Modifier.isPublic(each.getModifiers())))
                    .orElseThrow(() -> new NoSuchMethodException("a member of " + type.getName() + " is missing"));
            found.setAccessible(true);
            return found;
        }

        private Object[] unwrap(Object[] arguments) {
            return Arrays.stream(arguments)
                    .map(argument -> argument instanceof Old old ? old.value : argument)
                    .toArray();
        }
    }
}
