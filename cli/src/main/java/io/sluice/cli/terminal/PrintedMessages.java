package io.sluice.cli.terminal;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes messages to standard output and acks each once its reader has taken it.
 *
 * <p>On a terminal that is at once. A pipe may hold 64 kB that its reader never takes, and the reader as much that it
 * never uses: there a message is acked when {@link #TAKEN_BYTES} more were written after it. Where the server lets the
 * consumer have less than that unacked, the older half is acked once the pipe was read empty. Not safe for concurrent
 * use.
 */
public final class PrintedMessages {
    static final int TAKEN_BYTES = 64 * 1024;

    /** Time for a reader that has enough, such as {@code head}, to end. */
    private static final int LINGER_MS = 100;

    private static final int POLL_MS = 5;
    private static final int POLLS_PER_LOOK = 100;

    private final Output out;
    private final Window window;
    private final Deque<Printed> open = new ArrayDeque<>();
    private long openBytes;

    /** @param endByte what was written when its line was */
    private record Printed(int sizeBytes, Runnable ack, long endByte) {}

    /** Where lines go. */
    public interface Output {
        StandardOutput.Kind kind();

        /** @throws IOException when the reader is gone */
        void write(byte[] bytes) throws IOException;

        long writtenBytes();

        /** In a pipe, where that can be known; else 0. */
        int unreadBytes();

        /** Whether the reader is known to be gone. */
        boolean isAbandoned();
    }

    /** How much the server lets this consumer have unacked. */
    public interface Window {
        int count();

        long bytes();
    }

    public PrintedMessages(Output out, Window window) {
        this.out = out;
        this.window = window;
    }

    /**
     * @param sizeBytes of the message, as the server counts it
     * @throws IOException when the reader is gone: nothing more is to be acked
     */
    public void print(int sizeBytes, byte[] line, Runnable ack) throws IOException, InterruptedException {
        // No further message comes until some are acked, so this one has to show whether the reader is still there.
        boolean last = line.length < TAKEN_BYTES && isLast(sizeBytes);
        if (last) {
            awaitReader();
        }
        out.write(line);
        open.add(new Printed(sizeBytes, ack, out.writtenBytes()));
        openBytes += sizeBytes;
        while (!open.isEmpty() && isTaken(open.element())) {
            ackFirst();
        }
        if (last) {
            ackOlderHalf();
        }
    }

    private boolean isTaken(Printed printed) {
        boolean direct = out.kind() == StandardOutput.Kind.TERMINAL || window.count() == 1;
        return direct || out.writtenBytes() - printed.endByte() >= TAKEN_BYTES;
    }

    /** With a margin for the bytes, which the server does not count to the byte. */
    private boolean isLast(int sizeBytes) {
        return !open.isEmpty() && (open.size() + 1 >= window.count() || openBytes + sizeBytes >= window.bytes() / 2);
    }

    /** Returns when it has read all that was written, and seems to want more. */
    private void awaitReader() throws IOException, InterruptedException {
        if (out.kind() == StandardOutput.Kind.PIPE) {
            for (int polls = 1; out.unreadBytes() > 0; polls++) {
                Thread.sleep(POLL_MS);
                if (polls % POLLS_PER_LOOK == 0 && out.isAbandoned()) {
                    throw new IOException("the reader has ended");
                }
            }
            Thread.sleep(LINGER_MS);
        }
    }

    private void ackOlderHalf() {
        int kept = open.size() / 2;
        while (open.size() > kept) {
            ackFirst();
        }
    }

    /** Acks all once the reader has taken it, and returns false if it is gone. */
    public boolean ackAllIfRead() throws InterruptedException {
        try {
            awaitReader();
        } catch (IOException gone) {
            return false;
        }
        if (out.isAbandoned()) {
            return false;
        }
        ackAll();
        return true;
    }

    public boolean holdsAny() {
        return !open.isEmpty();
    }

    /** The command ends, and the output is still open. */
    public void ackAll() {
        while (!open.isEmpty()) {
            ackFirst();
        }
    }

    private void ackFirst() {
        Printed first = open.remove();
        openBytes -= first.sizeBytes();
        first.ack().run();
    }
}
