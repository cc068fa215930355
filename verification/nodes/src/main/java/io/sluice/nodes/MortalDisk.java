package io.sluice.nodes;

import io.sluice.log.spi.FileLayer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The real disk, which refuses all changes once its node is dead. So the logs stay as {@code kill -9} leaves them. */
public final class MortalDisk implements FileLayer {
    private static final ThreadLocal<BooleanSupplier> DEAD = ThreadLocal.withInitial(() -> () -> false);

    private final FileLayer disk = FileLayer.disk();
    private final BooleanSupplier dead = DEAD.get();

    /** Applies to the node that this thread starts next. */
    public static void useInThisThread(BooleanSupplier dead) {
        System.setProperty("sluice.fileLayer", MortalDisk.class.getName());
        DEAD.set(dead);
    }

    private <T> T living(T target) throws IOException {
        if (dead.getAsBoolean()) {
            throw new IOException("the node was killed");
        }
        return target;
    }

    @Override
    public LogFile open(Path file, boolean writable) throws IOException {
        return new MortalFile(disk.open(file, writable));
    }

    @Override
    public LogFile create(Path file) throws IOException {
        return new MortalFile(living(disk).create(file));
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
        living(disk).createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        living(disk).rename(from, to);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        living(disk).link(existing, link);
    }

    @Override
    public int linkCount(Path file) throws IOException {
        return disk.linkCount(file);
    }

    @Override
    public void truncate(Path file, long sizeBytes) throws IOException {
        living(disk).truncate(file, sizeBytes);
    }

    @Override
    public void delete(Path file) throws IOException {
        living(disk).delete(file);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        living(disk).forceDirectory(directory);
    }

    @Override
    public long freeBytes(Path directory) throws IOException {
        return disk.freeBytes(directory);
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return disk.lock(directory);
    }

    private final class MortalFile implements LogFile {
        private final LogFile file;

        MortalFile(LogFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long offsetBytes) throws IOException {
            return file.read(target, offsetBytes);
        }

        @Override
        public void write(ByteBuffer source, long offsetBytes) throws IOException {
            living(file).write(source, offsetBytes);
        }

        @Override
        public void force() throws IOException {
            living(file).force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
