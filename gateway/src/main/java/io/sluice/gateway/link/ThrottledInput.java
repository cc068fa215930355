package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.FrameInput;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.spi.Wire;

/**
 * The {@link FrameInput} of a wire.
 *
 * <p><em>Invariants:</em> bytes that are left over are either the start of one frame, or they are postponed; the socket
 * is not read while any are postponed.
 */
public final class ThrottledInput implements FrameInput {
    /** How long the paused frames of a closed socket may keep their connection alive. */
    private static final int LINGER_MS = 5_000;

    private static final int PATIENT_LINGERS = 6;

    /**
     * Limits the allocation that a few received bytes can cause. The buffer of a larger frame grows as its bytes
     * arrive.
     */
    private static final int MAX_AHEAD_BYTES = 256 * 1024;

    private final SpareArray spare = new SpareArray();
    private final Wire wire;
    private final ClientConnection connection;
    private final LinkMeters meters;
    private final Framing framing;
    private final InputScheduler.Share share;
    private final Timers timers;
    private ByteBuf rest = Unpooled.EMPTY_BUFFER;
    private int postponedBytes;
    private int bufferedBytes;
    private int partialFrameBytes;
    private int pauseCount;
    private boolean boundedByWire;
    private boolean scheduled;
    private boolean stopped;
    private boolean closed;
    private boolean patient;
    private boolean ended;

    public ThrottledInput(
            Wire wire,
            ClientConnection connection,
            LinkMeters meters,
            Framing framing,
            InputScheduler scheduler,
            Timers timers) {
        this.wire = wire;
        this.connection = connection;
        this.meters = meters;
        this.framing = framing;
        this.share = scheduler.share(wire.memory());
        this.timers = timers;
    }

    @Override
    public void readMessage(ByteBuf frames) {
        boundedByWire = true;
        read(frames);
    }

    @Override
    public void read(ByteBuf bytes) {
        meters.bytesIn().add(bytes.readableBytes());
        connection.received(bytes.readableBytes());
        // Only the rest of an incomplete frame is copied to its start. The frames after it are served in place.
        int missingBytes = partialFrameBytes - rest.readableBytes();
        if (postponedBytes == 0 && missingBytes > 0 && missingBytes < bytes.readableBytes()) {
            take(bytes.readSlice(missingBytes));
        }
        take(bytes);
    }

    private void take(ByteBuf bytes) {
        if (stopped) {
            return;
        }
        boolean kept = rest.isReadable();
        ByteBuf input = kept ? rest.writeBytes(bytes) : bytes;
        boolean served = postponedBytes == 0 && admits(input) && serve(input);
        if (!kept && !stopped && input.isReadable()) {
            rest = copyOf(input);
        }
        keepRest(served);
    }

    /** The middle of a large frame is charged already. If it were postponed, it would be charged twice. */
    private boolean admits(ByteBuf input) {
        if (input.readableBytes() < partialFrameBytes) {
            share.admitAnyway();
            return true;
        }
        return pauseCount == 0 && share.admits();
    }

    /** Returns whether no whole frame is left. */
    private boolean serve(ByteBuf input) {
        int from = input.readerIndex();
        int count = 0;
        boolean completed = false;
        boolean interrupted = false;
        partialFrameBytes = 0;
        while (input.isReadable() && !stopped && !interrupted) {
            int size = framing.frameBytes(input);
            if (size > 0 && !framing.isDue(input)) {
                interrupted = true;
                break;
            }
            if (stopped || size <= 0 || size > input.readableBytes()) {
                partialFrameBytes = Math.max(0, size);
                break;
            }
            framing.frame(input.readSlice(size));
            count++;
            completed |= framing.announcedBytes() == 0;
            interrupted = pauseCount > 0 || !share.hasTime();
        }
        meters.framesIn().add(count);
        share.served(count, input.readerIndex() - from);
        if (!stopped) {
            charge(completed, partialFrameBytes == 0 ? 0 : input.readableBytes());
        }
        return !interrupted;
    }

    private void charge(boolean completed, int partialBytes) {
        long whole = Math.max(framing.announcedBytes(), partialFrameBytes);
        long part = Math.min(whole, framing.gatheredBytes() + partialBytes);
        if (!(completed
                ? wire.inflow().onFramesProcessed(part, whole)
                : wire.inflow().onPartialFrame(part, whole))) {
            overloaded();
        }
    }

    /**
     * Copies the input into a buffer that can take all of an already charged frame, so that the frame is copied only
     * once.
     */
    private ByteBuf copyOf(ByteBuf input) {
        int grantedBytes = wire.inflow().isFrameReserved() ? Math.min(partialFrameBytes, MAX_AHEAD_BYTES) : 0;
        return spare.buffer(Math.max(input.readableBytes(), grantedBytes)).writeBytes(input);
    }

    private void keepRest(boolean served) {
        if (!rest.isReadable()) {
            rest = Unpooled.EMPTY_BUFFER;
        } else if (rest.readerIndex() > rest.readableBytes()) {
            rest = Unpooled.buffer(rest.readableBytes()).writeBytes(rest);
        }
        postpone(served ? 0 : rest.readableBytes());
        schedule();
    }

    private void postpone(int bytes) {
        int before = postponedBytes;
        postponedBytes = bytes;
        if ((before == 0) != (bytes == 0)) {
            wire.read(bytes == 0);
        }
        // A frame that was granted its memory while it arrived is not charged again for having to wait.
        int grantedBytes = wire.inflow().isFrameReserved() ? Math.min(bytes, partialFrameBytes) : 0;
        int moreBytes = bytes - grantedBytes - bufferedBytes;
        bufferedBytes += moreBytes;
        if (moreBytes <= 0 || boundedByWire) {
            wire.inflow().charge(moreBytes);
        } else if (!wire.inflow().postpone(moreBytes, bufferedBytes)) {
            overloaded();
        }
    }

    private void schedule() {
        if (!scheduled && (postponedBytes > 0 && pauseCount == 0 || patient && !ended && isServed())) {
            scheduled = true;
            share.continueLater(() -> Guard.serve(wire, this::goOn));
        }
    }

    private void goOn() {
        scheduled = false;
        if (postponedBytes > 0) {
            keepRest(admits(rest) && serve(rest));
        }
        if (closed && isServed()) {
            end();
        }
    }

    private boolean isServed() {
        return postponedBytes == 0 && (!patient || stopped || pauseCount == 0);
    }

    @Override
    public boolean hasWaiting() {
        return postponedBytes > 0;
    }

    private void overloaded() {
        stop();
        connection.overloaded();
    }

    @Override
    public void pause(boolean on) {
        pauseCount += on ? 1 : -1;
        wire.inflow().paused(pauseCount > 0);
        schedule();
    }

    @Override
    public void stop() {
        stopped = true;
        rest = Unpooled.EMPTY_BUFFER;
        postpone(0);
        schedule();
    }

    @Override
    public void closed() {
        closed = true;
        patient = framing.hungUp();
        if (isServed()) {
            end();
        } else {
            linger(patient ? PATIENT_LINGERS : 1);
        }
    }

    /** Waits for a closed socket's frames in short steps, because a timer keeps the connection in memory. */
    private void linger(int times) {
        if (times == 0) {
            end();
        } else if (!ended) {
            timers.after(LINGER_MS, () -> linger(framing.isDraining() ? PATIENT_LINGERS : times - 1));
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            stop();
            wire.inflow().close();
            framing.ended();
        }
    }
}
