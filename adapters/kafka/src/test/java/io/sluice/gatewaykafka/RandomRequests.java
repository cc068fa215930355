package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Fills the schemas of kafka-clients with random values. Most of them mean something to the node. */
final class RandomRequests {
    static final List<String> TOPICS = List.of("one", "three");

    private static final List<String> ODD_TEXTS = List.of(
            "", ".", "a/b", "one~1", "\0", "grüße", "x".repeat(249), "y".repeat(300), "z".repeat(Short.MAX_VALUE));
    private static final List<Long> ODD_NUMBERS = List.of(
            -3L,
            -2L,
            1_000L,
            (long) Short.MAX_VALUE,
            (long) Integer.MIN_VALUE,
            (long) Integer.MAX_VALUE,
            Long.MIN_VALUE,
            Long.MAX_VALUE);

    private final Random random;

    /** The last that the node gave out. */
    String memberId = "";

    int generation;

    RandomRequests(Random random) {
        this.random = random;
    }

    ApiMessage next(KafkaApi api, int version) {
        return next(ApiMessageType.fromApiKey((short) api.key), version);
    }

    ApiMessage next(ApiMessageType type, int version) {
        Struct fields = struct(type.requestSchemas()[version], "");
        ByteBuffer bytes = ByteBuffer.allocate(fields.sizeOf());
        fields.writeTo(bytes);
        ApiMessage request = type.newRequest();
        request.read(new ByteBufferAccessor(bytes.flip()), (short) version);
        return request;
    }

    private Struct struct(Schema schema, String within) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(
                    field,
                    value(field.def.type, within.equals("configs") ? "config_" + field.def.name : field.def.name));
        }
        return struct;
    }

    private Object value(Type type, String name) {
        boolean odd = random.nextInt(12) == 0;
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        if (type.isNullable() && (name.equals("transactional_id") ? !odd : random.nextInt(4) == 0)) {
            return null;
        }
        if (type instanceof Schema schema) {
            return struct(schema, name);
        }
        if (type.isArray()) {
            return Stream.generate(() -> value(type.arrayElementType().orElseThrow(), name))
                    .limit(odd || name.equals("assignments") ? random.nextInt(3) : 1 + random.nextInt(2))
                    .toArray();
        }
        long number = odd ? oneOf(ODD_NUMBERS) : number(name);
        return switch (type.toString().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "BOOLEAN" -> random.nextBoolean();
            case "INT8" -> (byte) number;
            case "INT16" -> (short) number;
            case "INT32" -> (int) number;
            case "INT64" -> number;
            case "FLOAT64" -> (double) number;
            case "UINT16" -> 1;
            case "STRING" -> oneOf(odd ? ODD_TEXTS : texts(name));
            case "BYTES" -> ByteBuffer.wrap(bytes());
            case "RECORDS" -> records();
            case "UUID" -> new Uuid(0, number);
            default -> throw new AssertionError("no values of type " + type);
        };
    }

    private long number(String name) {
        return switch (name) {
            case "acks" -> random.nextInt(3) - 1;
            case "replica_id", "session_epoch" -> -1;
            case "session_id", "key_type" -> 0;
            case "resource_type" -> 2;
            case "generation_id", "generation_id_or_member_epoch" -> oneOf(List.of(-1, generation));
            default ->
                name.endsWith("_ms") || name.endsWith("max_bytes") ? 10_000 : oneOf(List.of(-1, 0, 0, 0, 1, 1, 2, 4));
        };
    }

    private List<String> texts(String name) {
        return switch (name) {
            case "member_id" -> List.of("", memberId);
            case "mechanism" -> List.of("PLAIN");
            case "protocol_type" -> List.of("consumer");
            case "config_name", "configuration_keys" ->
                List.of(
                        "retention.ms",
                        "retention.bytes",
                        "cleanup.policy",
                        "max.message.bytes",
                        "delete.retention.ms");
            case "config_value" -> List.of("-1", "0", "60000", "compact", "delete,compact", "9223372036854775807");
            default -> random.nextInt(6) == 0 ? List.of("new" + random.nextInt(9)) : TOPICS;
        };
    }

    private MemoryRecords records() {
        Compression compression = Compression.of(oneOf(List.of("none", "gzip", "snappy", "lz4", "zstd")))
                .build();
        SimpleRecord[] records = Stream.generate(() -> new SimpleRecord(AdapterRig.NOW_MS, bytes(), bytes()))
                .limit(1 + random.nextInt(3))
                .toArray(SimpleRecord[]::new);
        return random.nextBoolean()
                ? MemoryRecords.withRecords(compression, records)
                : MemoryRecords.withIdempotentRecords(
                        compression, random.nextInt(3), (short) random.nextInt(2), random.nextInt(3), records);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return bytes;
    }

    <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Changes, cuts or lengthens what follows the header. The size in front stays true. */
    ByteBuf damaged(ByteBuf request) {
        int bodyIndex = 14 + request.getShort(12);
        for (int left = 1 + random.nextInt(3); left > 0 && request.writerIndex() > bodyIndex; left--) {
            int at = random.nextInt(bodyIndex, request.writerIndex());
            switch (random.nextInt(6)) {
                case 0 -> request.writerIndex(at);
                case 1 -> request.writeBytes(bytes());
                case 2 ->
                    request.ensureWritable(Integer.BYTES)
                            .setInt(at, oneOf(ODD_NUMBERS).intValue());
                default -> request.setByte(at, request.getByte(at) ^ (1 << random.nextInt(8)));
            }
        }
        return request.setInt(0, request.readableBytes() - Integer.BYTES);
    }
}
