package io.sluice.queuegroups.bus;

import io.vertx.core.buffer.Buffer;

/** A record as a message between nodes: {@code u8 version}, then its {@link RecordLayout}. Immutable. */
final class RecordWire<T> implements LocalCodec.WireForm<T> {
    private static final byte VERSION = 1;

    private final RecordLayout<T> layout;

    RecordWire(Class<T> type, String... order) {
        this.layout = new RecordLayout<>(type, order);
    }

    @Override
    public void write(Buffer target, T value) {
        layout.write(target.appendByte(VERSION), value);
    }

    @Override
    public T read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        return layout.read(source, position + 1);
    }
}
