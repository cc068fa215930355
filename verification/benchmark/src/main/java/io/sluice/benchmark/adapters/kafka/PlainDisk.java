package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.nodes.Server;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * The least that a small writer waits beside a flood on this disk. One thread forces 256 kB at a time at the flood's
 * rate. Another forces 4 kB every 2 ms, and times each from when it was due. Both go round in files of their own.
 */
final class PlainDisk {
    private static final int FLOOD_BYTES = 256 << 10;
    private static final int SMALL_BYTES = 4 << 10;
    private static final long SMALL_INTERVAL_NS = 2_000_000;
    private static final long FLOOD_FILE_BYTES = 256L << 20;
    private static final long SMALL_FILE_BYTES = 4L << 20;

    /** For the disk to get over the making of the files. */
    private static final long REST_MS = 2_000;

    private PlainDisk() {}

    static double p99Ns(Path folder, double floodBytesPerSecond, int seconds)
            throws IOException, InterruptedException, ExecutionException {
        Path place = Files.createTempDirectory(Files.createDirectories(folder), "plain-");
        try (FileChannel large = filled(place.resolve("flood"), FLOOD_FILE_BYTES);
                FileChannel small = filled(place.resolve("small"), SMALL_FILE_BYTES)) {
            Thread.sleep(REST_MS);
            long intervalNs = (long) (FLOOD_BYTES * 1e9 / Math.max(FLOOD_BYTES, floodBytesPerSecond));
            FutureTask<Histogram> flood = new FutureTask<>(() -> force(large, FLOOD_BYTES, intervalNs, seconds));
            new Thread(flood, "plain flood").start();
            Histogram waits = force(small, SMALL_BYTES, SMALL_INTERVAL_NS, seconds);
            flood.get();
            return (double) waits.getValueAtPercentile(99);
        } finally {
            Server.delete(place);
        }
    }

    private static FileChannel filled(Path file, long sizeBytes) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        ByteBuffer batch = noise(FLOOD_BYTES);
        for (long at = 0; at < sizeBytes; at += FLOOD_BYTES) {
            channel.write(batch.clear(), at);
            channel.force(false);
        }
        return channel;
    }

    /** One force serves all that are due, as in a log. */
    private static Histogram force(FileChannel file, int sizeBytes, long intervalNs, int seconds) throws IOException {
        Histogram waits = new Histogram(3);
        ByteBuffer batch = noise(sizeBytes);
        long fileBytes = file.size();
        long dueNs = System.nanoTime();
        long endNs = dueNs + TimeUnit.SECONDS.toNanos(seconds);
        for (long at = 0; dueNs - endNs < 0 && System.nanoTime() - endNs < 0; ) {
            LockSupport.parkNanos(dueNs - System.nanoTime());
            long firstNs = dueNs;
            for (long nowNs = System.nanoTime(); dueNs - nowNs <= 0; dueNs += intervalNs) {
                file.write(batch.clear(), at);
                at = (at + sizeBytes) % fileBytes;
            }
            file.force(false);
            for (long forcedNs = System.nanoTime(); firstNs != dueNs; firstNs += intervalNs) {
                waits.recordValue(forcedNs - firstNs);
            }
        }
        return waits;
    }

    private static ByteBuffer noise(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(sizeBytes).nextBytes(bytes);
        return ByteBuffer.allocateDirect(sizeBytes).put(bytes);
    }
}
