package io.sluice.gatewaykafka.wire;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Responds to any call with one error, by its {@link CallLayout} alone. Where the response has an error for each of its
 * entries rather than for the whole, it repeats the entries of the request.
 */
public final class CallRefusal {
    private final CallLayout layout;
    private final Map<String, Object> request;
    private final KafkaError error;
    private final String message;

    public CallRefusal(CallLayout layout, RequestFields in, KafkaError error, String message) {
        this.layout = layout;
        this.request = read(layout.request, in);
        this.error = error;
        this.message = message;
    }

    /** The names, numbers and arrays of a structure. */
    private static Map<String, Object> read(List<Field> fields, RequestFields in) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Field field : fields) {
            String name = field.name();
            Object value = !in.has(name)
                    ? null
                    : switch (field.type()) {
                        case STRUCTURE -> in.list(name, () -> read(field.children(), in));
                        case STRING -> field.array() ? in.strings(name) : in.nullableString(name);
                        case INT32 -> field.array() ? in.numbers(name) : (Object) in.int32(name);
                        default -> null;
                    };
            if (value != null) {
                values.put(name, value);
            }
        }
        return values;
    }

    public void write(ResponseWriter out) {
        write(layout.response, request, out);
    }

    /** @param asked a structure of the request, or one entry of its arrays of names or numbers */
    private void write(List<Field> fields, Object asked, ResponseWriter out) {
        boolean hasError = fields.stream().anyMatch(field -> isError(field) && out.has(field.name()));
        boolean named = false;
        for (Field field : fields) {
            String name = field.name();
            if (isError(field)) {
                out.put(name, error);
            } else if (name.equals("errorMessage")) {
                out.put(name, message);
            } else if (field.array() && field.type() == Field.Type.STRUCTURE && !hasError) {
                out.list(name, entries(asked, name), entry -> write(field.children(), entry, out));
            } else if (!named && !field.array() && !request.equals(asked)) {
                named = repeatName(field, asked, out);
            }
        }
    }

    private static boolean isError(Field field) {
        return field.name().endsWith("rrorCode");
    }

    /** The first text or number of an entry identifies it, although request and response may name that differently. */
    private static boolean repeatName(Field field, Object asked, ResponseWriter out) {
        Object first = asked instanceof Map<?, ?> values ? first(values) : asked;
        if (field.type() == Field.Type.STRING && first instanceof String text) {
            out.put(field.name(), text);
            return true;
        } else if (field.type() == Field.Type.INT32 && first instanceof Integer number) {
            out.put(field.name(), number);
            return true;
        }
        return false;
    }

    private static @Nullable Object first(Map<?, ?> values) {
        return values.values().stream().findFirst().orElse(null);
    }

    /** Those of the request's array with that name, or else of all its arrays. */
    private static List<Object> entries(Object asked, String name) {
        List<Object> entries = new ArrayList<>();
        if (asked instanceof Map<?, ?> values) {
            values.forEach((key, value) -> {
                if (value instanceof List<?> list && (Objects.equals(key, name) || !values.containsKey(name))) {
                    entries.addAll(list);
                }
            });
        }
        return entries;
    }
}
