package io.sluice.gatewaypulsar.wire;

import io.sluice.protocol.MappedNames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a message's value. Immutable.
 *
 * <p>Its version has eight bytes. That of a schema with only a type, such as a string, is the type's number, so it
 * needs no storage. That of any other is a hash. Both rules are part of the format.
 */
public record Schema(int type, byte[] definition, Map<String, String> properties) {
    private static final int NAME = 1;
    private static final int DEFINITION = 3;
    private static final int TYPE = 4;
    private static final int PROPERTIES = 5;

    /** The types of Pulsar 4.2, from 1 on. Clients fail on a type that they do not know. */
    private static final List<String> TYPES =
            List.of(("STRING JSON PROTOBUF AVRO BOOLEAN INT8 INT16 INT32 INT64 FLOAT DOUBLE"
                            + " DATE TIME TIMESTAMP KEY_VALUE INSTANT LOCAL_DATE LOCAL_TIME LOCAL_DATE_TIME PROTOBUF_NATIVE"
                            + " AUTO_CONSUME EXTERNAL")
                    .split(" "));

    private static final int HASHED = 0x40;

    /** Returns null for plain bytes. */
    public static @Nullable Schema read(Fields fields) {
        long type = fields.number(TYPE);
        if (type < 1 || type > TYPES.size()) {
            return null;
        }
        Map<String, String> properties = new TreeMap<>();
        fields.forEachPair(PROPERTIES, properties::put);
        return new Schema((int) type, fields.bytes(DEFINITION), properties);
    }

    /** Returns the schema with only a type that has this version. */
    public static Optional<Schema> ofType(long version) {
        return version < 1 || version > TYPES.size()
                ? Optional.empty()
                : Optional.of(new Schema((int) version, new byte[0], Map.of()));
    }

    public String typeName() {
        return TYPES.get(type - 1);
    }

    /** Returns whether it stands for the schema of each message. */
    public boolean isAutoConsume() {
        return typeName().equals("AUTO_CONSUME");
    }

    /** Counts a character of its properties as one byte. */
    public long sizeBytes() {
        return definition.length
                + properties.entrySet().stream()
                        .mapToLong(
                                each -> each.getKey().length() + each.getValue().length())
                        .sum();
    }

    /** Returns the version as a number. */
    public long id() {
        return ByteBuffer.wrap(version()).getLong();
    }

    public boolean needsStorage() {
        return definition.length > 0 || !properties.isEmpty();
    }

    public byte[] version() {
        if (!needsStorage()) {
            return ByteBuffer.allocate(Long.BYTES).putLong(type).array();
        }
        String all = Base64.getEncoder().encodeToString(write("").toBytes());
        byte[] hash = Arrays.copyOf(MappedNames.sha256(all), Long.BYTES);
        hash[0] = (byte) (HASHED | (hash[0] & (HASHED - 1)));
        return hash;
    }

    public FieldWriter write(String name) {
        FieldWriter fields =
                new FieldWriter().text(NAME, name).bytes(DEFINITION, definition).number(TYPE, type);
        properties.forEach((key, value) -> fields.pair(PROPERTIES, key, value));
        return fields;
    }
}
