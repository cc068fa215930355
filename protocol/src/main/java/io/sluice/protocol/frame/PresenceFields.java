package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.LocalQueueSpec;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Fields that the frames of presences and local queues share. */
final class PresenceFields {
    private static final int MAX_ENTRIES = 4096;

    private PresenceFields() {}

    static <T> T constant(BodyReader in, String field, T[] all) {
        int number = in.u8(field);
        if (number >= all.length) {
            in.fail(field + " must be below " + all.length + ", got " + number);
            return all[0];
        }
        return all[number];
    }

    static LocalQueueSpec spec(BodyReader in) {
        try {
            return LocalQueueSpec.of(in.u8("spec.flags"), in.u64("idleMs"), in.bytes("options"), in.string("note"));
        } catch (IllegalArgumentException e) {
            in.fail("options: " + e.getMessage());
            return LocalQueueSpec.NONE;
        }
    }

    static void write(ByteBuf out, LocalQueueSpec spec) {
        out.writeByte(spec.flags()).writeLong(spec.idleMs());
        BodyWriter.bytes(out, spec.options().toBytes());
        BodyWriter.string(out, spec.note());
    }

    static Map<String, String> state(BodyReader in) {
        Map<String, String> state = new TreeMap<>();
        for (int left = in.count16("state", MAX_ENTRIES, 4); left > 0; left--) {
            state.put(in.string("state.name"), in.string("state.value"));
        }
        return Collections.unmodifiableMap(state);
    }

    static void write(ByteBuf out, Map<String, String> state) {
        out.writeShort(state.size());
        state.forEach((name, value) -> {
            BodyWriter.string(out, name);
            BodyWriter.string(out, value);
        });
    }
}
