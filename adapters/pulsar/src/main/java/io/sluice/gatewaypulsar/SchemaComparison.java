package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewaypulsar.wire.Schema;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares a new schema with an earlier one, once, by the rules of Pulsar. <em>Confined to:</em> one thread, which is
 * no event loop.
 */
final class SchemaComparison {
    static final int MAX_BYTES = 256 << 10;
    static final String TOO_LARGE = "a schema exceeds " + MAX_BYTES + " bytes, and so cannot be checked";

    /** A step resolves one type against another, and keeps a small object. */
    private static final int MAX_STEPS = 100_000;

    private static final int MAX_CPU_MS = 1_000;

    private final SchemaStrategy strategy;
    private final long sinceNs = threadCpuNs();
    private int stepCount;

    /** A schema, or the key or the value of a KeyValue schema. */
    private record Part(String type, byte[] definition) {}

    /** Ends a comparison with its reason. */
    static final class Problem extends RuntimeException {
        private static final long serialVersionUID = 1;

        Problem(String reason) {
            super(reason, null, false, false);
        }
    }

    SchemaComparison(SchemaStrategy strategy) {
        this.strategy = strategy;
    }

    private static long threadCpuNs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    long cpuNs() {
        return threadCpuNs() - sinceNs;
    }

    /**
     * Returns why the schema is invalid or incompatible, or an empty text.
     *
     * @param earlier null to check only the schema itself
     */
    String problem(Schema schema, @Nullable Schema earlier) {
        try {
            if (earlier != null) {
                requireSame("the type", schema.typeName(), earlier.typeName());
            }
            List<Part> parts = partsOf(schema);
            List<Part> earlierParts = earlier == null ? null : partsOf(earlier);
            for (int i = 0; i < parts.size(); i++) {
                compare(parts.get(i), earlierParts == null ? null : earlierParts.get(i));
            }
            return "";
        } catch (Problem problem) {
            return RefusalEventLimiter.printable(String.valueOf(problem.getMessage()));
        } catch (StackOverflowError tooDeep) {
            // Avro follows references by recursion, and changes only the objects of this comparison.
            return "a schema's chain of references is too long to be checked";
        }
    }

    private static List<Part> partsOf(Schema schema) {
        if (schema.sizeBytes() > MAX_BYTES) {
            throw new Problem(TOO_LARGE);
        } else if (!schema.typeName().equals("KEY_VALUE")) {
            return List.of(new Part(schema.typeName(), schema.definition()));
        }
        ByteBuffer both = ByteBuffer.wrap(schema.definition());
        return List.of(nextPart(schema, "key", both), nextPart(schema, "value", both));
    }

    /** Each definition follows its length, which is -1 for none. */
    private static Part nextPart(Schema schema, String name, ByteBuffer both) {
        int length = both.remaining() < Integer.BYTES ? Integer.MAX_VALUE : both.getInt();
        if (length < -1 || length > both.remaining()) {
            throw new Problem("a KeyValue schema lacks the definition of its " + name);
        }
        byte[] definition = new byte[Math.max(0, length)];
        both.get(definition);
        return new Part(schema.properties().getOrDefault(name + ".schema.type", "BYTES"), definition);
    }

    private void compare(Part part, @Nullable Part earlier) {
        if (earlier != null) {
            requireSame("the type of the key or value", part.type, earlier.type);
        }
        switch (part.type) {
            case "AVRO", "JSON" -> compareAvro(part, earlier);
            // Such a definition is one of Avro too, but Pulsar compares only those of the other two types.
            case "PROTOBUF" -> compareAvro(part, null);
            case "PROTOBUF_NATIVE" -> {
                String root = rootMessageOf(part);
                requireSame("the root message", root, earlier == null ? root : rootMessageOf(earlier));
            }
            default -> {}
        }
    }

    private static String rootMessageOf(Part part) {
        return AvroDefinition.json(part.definition).path("rootMessageTypeName").asText();
    }

    private static void requireSame(String what, String value, String earlier) {
        if (!value.equals(earlier)) {
            throw new Problem(what + " is " + value + ", but the topic has " + earlier);
        }
    }

    private void compareAvro(Part part, @Nullable Part earlierPart) {
        AvroDefinition schema = AvroDefinition.parse("it", part.definition);
        if (part.type.equals("AVRO") && schema.isUnion()) {
            throw new Problem("it is a union: wrap that in a record");
        } else if (earlierPart != null) {
            step();
            AvroDefinition earlier = AvroDefinition.parse("the topic's schema", earlierPart.definition);
            if (strategy.isBackward()) {
                schema.requireReads(earlier, "it cannot read the messages of the topic's schema", this::step);
            }
            if (strategy.isForward()) {
                earlier.requireReads(schema, "the topic's schema cannot read its messages", this::step);
            }
        }
    }

    private void step() {
        if (++stepCount > MAX_STEPS || cpuNs() > TimeUnit.MILLISECONDS.toNanos(MAX_CPU_MS)) {
            throw new Problem("its check takes more than " + MAX_STEPS + " steps or " + MAX_CPU_MS + " ms");
        }
    }
}
