package io.sluice.gatewaypulsar;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.gatewaypulsar.SchemaComparison.Problem;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.avro.Conversion;
import org.apache.avro.LogicalType;
import org.apache.avro.NameValidator;
import org.apache.avro.Resolver;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.jspecify.annotations.Nullable;

/** An Avro schema of a client, which Avro's library has parsed within limits. Methods throw {@link Problem}. */
final class AvroDefinition {
    private static final int MAX_DEPTH = 200;

    /** Of types, symbols and aliases. Some of Avro's work grows with the square of their number. */
    private static final int MAX_PARTS = 5_000;

    private static final Set<String> BUILT_IN = Set.of(
            "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "array",
            "map", "fixed");

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build());

    private final Schema schema;

    /** A step of Avro's plan for reading, and the field to which it belongs. */
    private record Step(Resolver.Action action, String field) {}

    private AvroDefinition(Schema schema) {
        this.schema = schema;
    }

    static JsonNode json(byte[] definition) {
        try {
            return JSON.readTree(definition);
        } catch (StreamConstraintsException tooDeep) {
            throw new Problem("a definition has more than " + MAX_DEPTH + " levels, or too long a number or name");
        } catch (IOException malformed) {
            throw new Problem("a definition is not JSON");
        }
    }

    /** @param subject names the schema in a problem */
    static AvroDefinition parse(String subject, byte[] definition) {
        String text = prepare(json(definition), new int[1]).toString();
        try {
            // Pulsar's clients send the names of Java's inner classes, and defaults that Avro does not allow.
            return new AvroDefinition(new Schema.Parser(NameValidator.NO_VALIDATION)
                    .setValidateDefaults(false)
                    .parse(text));
        } catch (RuntimeException invalid) {
            throw new Problem(subject + " is not a valid Avro schema (" + invalid.getMessage() + ")");
        }
    }

    /** Counts the parts of a type. Returns it with each reference as a bare name, since Avro takes no other form. */
    private static JsonNode prepare(JsonNode type, int[] partCount) {
        count(1 + type.path("symbols").size() + type.path("aliases").size(), partCount);
        if (type instanceof ArrayNode union) {
            for (int i = 0; i < union.size(); i++) {
                union.set(i, prepare(union.get(i), partCount));
            }
        } else if (type.path("type").isTextual()
                && !BUILT_IN.contains(type.path("type").asText())) {
            return type.path("type");
        } else if (type instanceof ObjectNode object) {
            for (String name : List.of("items", "values")) {
                if (object.has(name)) {
                    object.set(name, prepare(object.get(name), partCount));
                }
            }
            for (JsonNode each : object.path("fields")) {
                if (each instanceof ObjectNode field && field.has("type")) {
                    count(field.path("aliases").size(), partCount);
                    // Avro ignores it here, and would log a warning.
                    field.remove("logicalType");
                    field.set("type", prepare(field.get("type"), partCount));
                }
            }
        }
        return type;
    }

    private static void count(int more, int[] partCount) {
        partCount[0] += more;
        if (partCount[0] > MAX_PARTS) {
            throw new Problem(
                    "a schema has more than " + MAX_PARTS + " types, symbols and aliases, and so cannot be checked");
        }
    }

    boolean isUnion() {
        return schema.isUnion();
    }

    /**
     * Throws unless this schema reads the writer's messages. The result is that of Avro's {@code SchemaValidator}, which
     * Pulsar uses. That class expands each reference and default, so a small schema could make it fill the heap.
     *
     * @param step is called for each pair of types, and may throw
     */
    void requireReads(AvroDefinition writer, String otherwise, Runnable step) {
        ArrayDeque<Step> open = new ArrayDeque<>(List.of(new Step(resolve(writer, step), "")));
        Set<Resolver.Action> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        while (!open.isEmpty()) {
            Step next = open.remove();
            switch (next.action) {
                case Resolver.ErrorAction error ->
                    throw new Problem(otherwise + " (" + (next.field.isEmpty() ? "" : "field " + next.field + ": ")
                            + error + ")");
                case Resolver.Container container -> open.add(new Step(container.elementAction, next.field));
                case Resolver.ReaderUnion union -> open.add(new Step(union.actualAction, next.field));
                case Resolver.WriterUnion union ->
                    List.of(union.actions).forEach(branch -> open.add(new Step(branch, next.field)));
                case Resolver.RecordAdjust record
                when seen.add(record) -> {
                    for (Schema.Field field : record.writer.getFields()) {
                        open.add(new Step(record.fieldActions[field.pos()], field.name()));
                    }
                }
                default -> {}
            }
        }
    }

    private Resolver.Action resolve(AvroDefinition writer, Runnable step) {
        GenericData counting = new GenericData() {
            @Override
            public <T> @Nullable Conversion<T> getConversionFor(@Nullable LogicalType type) {
                step.run();
                return null;
            }

            @Override
            public @Nullable Object getDefaultValue(Schema.Field field) {
                return null;
            }

            @Override
            public InstanceSupplier getNewRecordSupplier(Schema record) {
                // The plan keeps an array of the record's fields.
                record.getFields().forEach(field -> step.run());
                return super.getNewRecordSupplier(record);
            }
        };
        try {
            return Resolver.resolve(writer.schema, schema, counting);
        } catch (Problem limit) {
            throw limit;
        } catch (RuntimeException invalid) {
            throw new Problem("Avro cannot resolve the two schemas (" + invalid.getMessage() + ")");
        }
    }
}
