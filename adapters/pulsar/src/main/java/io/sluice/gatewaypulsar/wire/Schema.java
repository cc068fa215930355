package io.sluice.gatewaypulsar.wire;

import io.sluice.protocol.MappedNames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a message's value. Sluice stores it, and does not read it. Immutable.
 *
 * <p>Its version has eight bytes. That of a schema with only a type, such as a string, is the type's number, so it
 * needs no storage. That of any other is a hash. Both rules are part of the format.
 */
public record Schema(int type, byte[] definition, Map<String, String> properties) {
    private static final int NAME = 1;
    private static final int DEFINITION = 3;
    private static final int TYPE = 4;
    private static final int PROPERTIES = 5;

    /** Clients fail on a type that they do not know. This is the highest of Pulsar 4.2. */
    private static final int MAX_TYPE = 22;

    private static final int HASHED = 0x40;

    /** Returns null for plain bytes. */
    public static @Nullable Schema read(Fields fields) {
        long type = fields.number(TYPE);
        if (type < 1 || type > MAX_TYPE) {
            return null;
        }
        Map<String, String> properties = new TreeMap<>();
        fields.forEachPair(PROPERTIES, properties::put);
        return new Schema((int) type, fields.bytes(DEFINITION), properties);
    }

    /** Returns the schema with only a type that has this version, or null. */
    public static @Nullable Schema ofVersion(byte[] version) {
        long type = version.length == Long.BYTES ? ByteBuffer.wrap(version).getLong() : 0;
        return type < 1 || type > MAX_TYPE ? null : new Schema((int) type, new byte[0], Map.of());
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
