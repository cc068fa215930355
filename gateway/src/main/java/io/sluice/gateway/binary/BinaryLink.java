package io.sluice.gateway.binary;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.api.dialect.Dialect;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Wire;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.Warning;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Sends frames to one binary client. The frames of a turn are encoded into one buffer, and written at once. */
final class BinaryLink implements FrameLink {
    private final Wire wire;
    private final FrameOutput output;
    private final LinkMeters meters;
    private BiConsumer<Frame, ByteBuf> encoder = FrameEncoder::encode;
    private IntConsumer whenConnected = maxFrameBytes -> {};
    private boolean readsWide;
    private boolean readsWarnings;
    /** The settings of which the client was warned. Only the core reports any, so there are few. */
    private List<IgnoredSetting> warned = List.of();

    BinaryLink(Wire wire, FrameOutput output, LinkMeters meters) {
        this.wire = wire;
        this.output = output;
        this.meters = meters;
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public LinkTraits traits() {
        return LinkTraits.of(meters.link(), LinkTraits.Trait.RESUMABLE);
    }

    /** @param task called with the largest size of a frame when the client is logged in */
    void whenConnected(IntConsumer task) {
        whenConnected = task;
    }

    /** Makes the link encode its frames in a dialect. Call it before the first frame is sent. */
    void speak(Dialect dialect) {
        encoder = dialect::write;
    }

    @Override
    public void send(Frame frame) {
        encoder.accept(readsWide ? frame : NarrowFrames.of(frame), output.begin());
        output.end(frame.type() == FrameType.DELIVER || frame.type() == FrameType.REPLIED);
        if (frame instanceof Connected connected) {
            readsWide = (connected.features() & Features.WIDE_MESSAGES) != 0;
            readsWarnings = (connected.features() & Features.WARNINGS) != 0;
            whenConnected.accept(connected.maxFrameBytes());
        }
    }

    @Override
    public void warn(IgnoredSetting setting) {
        if (readsWarnings && !warned.contains(setting)) {
            warned = Stream.concat(warned.stream(), Stream.of(setting)).toList();
            send(new Warning(setting.warning()));
        }
    }

    @Override
    public void close() {
        output.close();
    }

    @Override
    public void abort() {
        output.abort();
    }
}
