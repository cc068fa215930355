package io.sluice.queuegroups.bus;

import io.sluice.protocol.DeadLetter;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a record between nodes, derived from its components. Immutable.
 *
 * <p>Numbers are big-endian. A boolean or the ordinal of an enum is a {@code u8}. Text, bytes and lists begin with
 * their length as a {@code u32}. A record within a record is written in place.
 *
 * <p>So a new component changes the bytes, which nodes of an earlier release must still read; {@code WireTest} pins
 * them. This class uses reflection, and is not for commands and events.
 */
final class RecordLayout<T> implements LocalCodec.WireForm<T> {
    private final Constructor<T> constructor;
    private final Map<String, Object> omitted;
    private final List<Field> fields = new ArrayList<>();

    private record Field(int index, RecordComponent component, Form form) {}

    private record Form(BiConsumer<Buffer, Object> writer, Function<WireCursor, @Nullable Object> reader) {}

    /** @param order names all components as they follow on the wire; empty for the order of their declaration */
    RecordLayout(Class<T> type, String... order) {
        this(type, Map.of(), order);
    }

    /** @param omitted components at any depth that are left out, each with the value that it gets when it is read */
    RecordLayout(Class<T> type, Map<String, Object> omitted, String... order) {
        this.omitted = omitted;
        List<RecordComponent> components = List.of(type.getRecordComponents());
        List<String> names = components.stream().map(RecordComponent::getName).toList();
        List<String> onWire = order.length == 0 ? names : List.of(order);
        if (onWire.size() != names.size() || !onWire.containsAll(names)) {
            throw new IllegalArgumentException(type + " has the components " + names + ", not " + onWire);
        }
        for (String name : onWire) {
            int index = names.indexOf(name);
            RecordComponent component = components.get(index);
            Form form = omitted.containsKey(name)
                    ? new Form((out, value) -> {}, in -> omitted.get(name))
                    : formOf(component.getGenericType());
            fields.add(new Field(index, component, form));
        }
        try {
            constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type + " has no canonical constructor", e);
        }
    }

    @Override
    public void write(Buffer target, T value) {
        try {
            for (Field field : fields) {
                field.form.writer.accept(target, field.component.getAccessor().invoke(value));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot write a " + constructor.getName(), e);
        }
    }

    @Override
    public T read(Buffer source, int position) {
        return read(new WireCursor(source, position));
    }

    T read(WireCursor source) {
        @Nullable Object[] values = new Object[fields.size()];
        for (Field field : fields) {
            values[field.index] = field.form.reader.apply(source);
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read a " + constructor.getName(), e);
        }
    }

    /** The counterpart of {@link WireCursor#bytes}. */
    static void writeBytes(Buffer target, Buffer bytes) {
        target.appendInt(bytes.length()).appendBuffer(bytes);
    }

    /** Writes {@code u32 length} and so many bytes of UTF-8. */
    static void writeText(Buffer target, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        target.appendInt(bytes.length).appendBytes(bytes);
    }

    /** The counterpart of {@link WireCursor#name}. */
    static void writeName(Buffer target, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        target.appendUnsignedShort(bytes.length).appendBytes(bytes);
    }

    private Form formOf(Type generic) {
        if (generic instanceof ParameterizedType list && list.getRawType().equals(List.class)) {
            return listOf(formOf(list.getActualTypeArguments()[0]));
        }
        if (!(generic instanceof Class<?> type)) {
            throw new IllegalArgumentException(generic + " has no layout");
        }
        if (type == long.class || type == Long.class) {
            return new Form((out, value) -> out.appendLong((Long) value), WireCursor::i64);
        } else if (type == int.class) {
            return new Form((out, value) -> out.appendInt((Integer) value), WireCursor::i32);
        } else if (type == boolean.class) {
            return new Form((out, value) -> out.appendByte((byte) ((Boolean) value ? 1 : 0)), in -> in.u8() == 1);
        } else if (type == String.class) {
            return new Form((out, value) -> writeText(out, (String) value), WireCursor::text);
        } else if (type == ByteBuffer.class) {
            return new Form(
                    (out, value) -> writeContent(out, (ByteBuffer) value),
                    in -> ByteBuffer.wrap(in.bytes().getBytes()));
        } else if (type == DeadLetter.class) {
            return new Form((out, value) -> DeadLetterWire.write(out, (DeadLetter) value), DeadLetterWire::read);
        } else if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            return new Form(
                    (out, value) -> out.appendByte((byte) ((Enum<?>) value).ordinal()), in -> constants[in.u8()]);
        } else if (type.isRecord()) {
            return nested(type);
        }
        throw new IllegalArgumentException(type + " has no layout");
    }

    private static void writeContent(Buffer target, ByteBuffer content) {
        byte[] bytes = new byte[content.remaining()];
        content.duplicate().get(bytes);
        target.appendInt(bytes.length).appendBytes(bytes);
    }

    private <R> Form nested(Class<R> type) {
        RecordLayout<R> layout = new RecordLayout<>(type, omitted);
        return new Form((out, value) -> layout.write(out, type.cast(value)), layout::read);
    }

    private static Form listOf(Form element) {
        return new Form(
                (out, value) -> {
                    List<?> list = (List<?>) value;
                    out.appendInt(list.size());
                    list.forEach(each -> element.writer.accept(out, each));
                },
                in -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    for (int left = in.i32(); left > 0; left--) {
                        list.add(element.reader.apply(in));
                    }
                    return list;
                });
    }
}
