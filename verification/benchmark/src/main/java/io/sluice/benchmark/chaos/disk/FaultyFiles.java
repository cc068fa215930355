package io.sluice.benchmark.chaos.disk;

import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The real disk, which is slow, hangs, fails or loses its power when a {@link DiskOrder} says so. A node takes it
 * by {@code -Dsluice.fileLayer}.
 *
 * <p>A power cut takes back of each file any part of what was written since its last force, as a drive's cache does,
 * and ends the process. Names of files are left as they are. Safe for any thread.
 */
public final class FaultyFiles implements FileLayer {
    private static final int KILLED = 137;
    private static final int LOOK_MS = 50;

    /** A capped disk makes up for so much idle time, so that the real disk's forces do not lower its rate. */
    private static final long BURST_NS = 20_000_000;
    /** Half of the reserve that chaos gives its nodes. */
    private static final long LOW_BYTES = 32 << 20;

    private final FileLayer disk = FileLayer.disk();
    private final DiskOrder order = DiskOrder.ofThisNode();
    private final Map<Path, Faulty> open = new ConcurrentHashMap<>();
    private volatile String current = "";

    /** When a disk with a capped rate has written all that it was given. */
    private final AtomicLong busyUntilNs = new AtomicLong(System.nanoTime());

    /** Starts to watch for orders, which may come while nothing is written. */
    public FaultyFiles() {
        Thread watch = new Thread(this::watch, "chaos-power");
        watch.setDaemon(true);
        watch.start();
    }

    private void watch() {
        try {
            for (String next = order.read(); !next.equals(DiskOrder.CUT); next = order.read()) {
                follow(next);
                pause(LOOK_MS);
            }
            cutPower();
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot follow the orders of chaos", e);
        }
    }

    private void follow(String next) throws ReflectiveOperationException {
        boolean isNew = !next.equals(current);
        current = next;
        if (isNew && next.startsWith(DiskOrder.HANG_APPLY)) {
            StuckMachine.plant(next.substring(DiskOrder.HANG_APPLY.length()), () -> hangDuring(next));
        }
    }

    /** As in the kernel, an interrupt does not end the wait. */
    private void hangDuring(String hang) {
        boolean interrupted = false;
        if (current.equals(hang)) {
            order.felt();
        }
        while (current.equals(hang)) {
            LockSupport.parkNanos(LOOK_MS * 1_000_000L);
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** What a write replaced. */
    private record Replaced(long offsetBytes, ByteBuffer content) {}

    private final class Faulty implements LogFile {
        private final Path path;
        private final LogFile file;
        private final Deque<Replaced> unforced = new ArrayDeque<>();
        private boolean lost;

        Faulty(Path path, LogFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long offsetBytes) throws IOException {
            hangDuring(DiskOrder.HANG_READ);
            return file.read(target, offsetBytes);
        }

        @Override
        public synchronized void write(ByteBuffer source, long offsetBytes) throws IOException {
            pace(source.remaining());
            ByteBuffer before = ByteBuffer.allocate(source.remaining());
            int known = file.read(before, offsetBytes);
            // Behind the file's end there was nothing, which reads as zeros.
            unforced.push(new Replaced(offsetBytes, before.position(0).limit(Math.max(known, before.capacity()))));
            file.write(source, offsetBytes);
        }

        @Override
        public void force() throws IOException {
            obey();
            synchronized (this) {
                if (lost) {
                    // What it would promise is gone; the thread that cut the power ends the process.
                    pause(Integer.MAX_VALUE);
                }
                file.force();
                unforced.clear();
            }
        }

        /** Newest first, so that in the end each byte is as it was at some moment since the last force. */
        synchronized void losePower() throws IOException {
            lost = true;
            while (!unforced.isEmpty()) {
                Replaced replaced = unforced.pop();
                if (ThreadLocalRandom.current().nextBoolean()) {
                    file.write(replaced.content(), replaced.offsetBytes());
                }
            }
        }

        @Override
        public void close() throws IOException {
            open.remove(path, this);
            file.close();
        }
    }

    private void pace(int bytes) throws IOException {
        String wanted = current;
        if (wanted.startsWith(DiskOrder.RATE)) {
            long costNs = bytes * 1_000_000_000L / Long.parseLong(wanted.substring(DiskOrder.RATE.length()));
            long nowNs = System.nanoTime();
            long doneNs = busyUntilNs.updateAndGet(untilNs -> Math.max(untilNs, nowNs - BURST_NS) + costNs);
            pause((int) Math.max(0, (doneNs - nowNs) / 1_000_000));
        }
    }

    private void obey() throws IOException {
        hangDuring(DiskOrder.HANG_FORCE);
        String wanted = order.read();
        if (wanted.startsWith(DiskOrder.SLOW)) {
            pause(Integer.parseInt(wanted.substring(DiskOrder.SLOW.length()).strip()));
        } else if (wanted.equals(DiskOrder.FAIL)) {
            throw new IOException("Input/output error, made by chaos");
        }
    }

    private static void pause(int ms) throws IOException {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Never returns: nothing can be written after it. */
    private synchronized void cutPower() throws IOException {
        for (Faulty file : open.values()) {
            file.losePower();
        }
        Runtime.getRuntime().halt(KILLED);
    }

    private LogFile faulty(Path path, LogFile file) {
        Faulty faulty = new Faulty(path, file);
        open.put(path, faulty);
        return faulty;
    }

    @Override
    public LogFile open(Path file, boolean writable) throws IOException {
        LogFile opened = disk.open(file, writable);
        return writable ? faulty(file, opened) : new Faulty(file, opened);
    }

    @Override
    public LogFile create(Path file) throws IOException {
        return faulty(file, disk.create(file));
    }

    @Override
    public boolean exists(Path file) {
        return disk.exists(file);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return disk.sizeBytes(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        disk.link(existing, link);
    }

    @Override
    public int linkCount(Path file) throws IOException {
        return disk.linkCount(file);
    }

    @Override
    public void truncate(Path file, long sizeBytes) throws IOException {
        disk.truncate(file, sizeBytes);
    }

    @Override
    public void delete(Path file) throws IOException {
        disk.delete(file);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        obey();
        disk.forceDirectory(directory);
    }

    @Override
    public long freeBytes(Path directory) throws IOException {
        if (current.equals(DiskOrder.LOW)) {
            order.felt();
            return LOW_BYTES;
        }
        return disk.freeBytes(directory);
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return disk.lock(directory);
    }
}
