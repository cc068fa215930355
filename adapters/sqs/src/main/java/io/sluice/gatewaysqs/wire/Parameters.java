package io.sluice.gatewaysqs.wire;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the parameters of one request, or of one entry of a batch; the first fault is remembered, and later reads
 * answer their default. What is not asked for has no effect.
 */
public final class Parameters {
    private final JsonObject fields;
    private @Nullable Fault fault;

    public Parameters(JsonObject fields) {
        this.fields = fields;
    }

    public @Nullable Fault fault() {
        return fault;
    }

    public void fail(Fault wrong) {
        if (fault == null) {
            fault = wrong;
        }
    }

    /** @param wrong what another check found, or null */
    public void check(@Nullable Fault wrong) {
        if (wrong != null) {
            fail(wrong);
        }
    }

    public boolean has(String name) {
        return fields.getValue(name) != null;
    }

    /** The Query protocol writes an empty list or map as an empty text. */
    private boolean hasContent(String name) {
        return has(name) && !"".equals(fields.getValue(name));
    }

    /** A text that must be there, and not be empty. */
    public String required(String name) {
        String text = text(name, "");
        if (text.isEmpty()) {
            fail(Fault.missing(name));
        }
        return text;
    }

    /** Numbers and truth values are taken as text, too. */
    public String text(String name, String otherwise) {
        Object value = fields.getValue(name);
        if (value == null) {
            return otherwise;
        }
        if (value instanceof JsonObject || value instanceof JsonArray) {
            fail(malformed(name, "a string"));
            return otherwise;
        }
        return value.toString();
    }

    /** A whole number between both bounds, which may come as text. */
    public int number(String name, int otherwise, int min, int max) {
        String text = text(name, "");
        if (text.isEmpty()) {
            return otherwise;
        }
        try {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
            String range = min == 0 ? ">= 0 and <= " + max : "between " + min + " and " + max;
            fail(Fault.invalid(name, number, "Must be " + range + ", if provided."));
        } catch (NumberFormatException e) {
            fail(malformed(name, "a whole number"));
        }
        return otherwise;
    }

    /** Bytes that come in Base64. */
    public byte[] bytes(String name) {
        try {
            return Base64.getDecoder().decode(text(name, ""));
        } catch (IllegalArgumentException e) {
            fail(malformed(name, "Base64"));
            return new byte[0];
        }
    }

    public List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        if (fields.getValue(name) instanceof JsonArray values) {
            values.forEach(value -> texts.add(String.valueOf(value)));
        } else if (hasContent(name)) {
            fail(malformed(name, "a list"));
        }
        return texts;
    }

    public Map<String, String> map(String name) {
        Map<String, String> map = new LinkedHashMap<>();
        if (fields.getValue(name) instanceof JsonObject values) {
            values.forEach(entry -> map.put(entry.getKey(), String.valueOf(entry.getValue())));
        } else if (hasContent(name)) {
            fail(malformed(name, "a map"));
        }
        return map;
    }

    /** Objects by their names. */
    public Map<String, Parameters> structures(String name) {
        Map<String, Parameters> structures = new LinkedHashMap<>();
        if (fields.getValue(name) instanceof JsonObject values) {
            values.forEach(entry -> structures.put(entry.getKey(), structure(name, entry.getValue())));
        } else if (hasContent(name)) {
            fail(malformed(name, "a map"));
        }
        return structures;
    }

    /** Objects in a list. */
    public List<Parameters> entries(String name) {
        List<Parameters> entries = new ArrayList<>();
        if (fields.getValue(name) instanceof JsonArray values) {
            values.forEach(value -> entries.add(structure(name, value)));
        } else if (hasContent(name)) {
            fail(malformed(name, "a list"));
        }
        return entries;
    }

    private Parameters structure(String name, Object value) {
        if (value instanceof JsonObject object) {
            return new Parameters(object);
        }
        fail(malformed(name, "made of objects"));
        return new Parameters(new JsonObject());
    }

    private static Fault malformed(String name, String kind) {
        return new Fault(Fault.Code.MALFORMED_INPUT, "The parameter " + name + " must be " + kind + ".");
    }
}
