package io.sluice.archive;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads an archive, item by item.
 *
 * <p><em>Invariants:</em> an item is returned only if it and everything before it is as it was written. <em>Confined
 * to:</em> one thread.
 */
public final class ArchiveReader {
    private final Layout layout = new Layout();
    private final CRC32C checksum = new CRC32C();
    private final DataInputStream in;
    private final long timeMs;
    private final long maxRecordBytes;
    private final RecordAdmission room;
    private long recordStart;
    private long position;

    /** Is called before the bytes of a record are read, so that the caller can reserve memory or reject the record. */
    @FunctionalInterface
    public interface RecordAdmission {
        void admitRecord(int bytes) throws IOException;
    }

    /**
     * @param source stays open
     * @throws IOException if it is no archive, or one of a newer version
     */
    public ArchiveReader(InputStream source) throws IOException {
        this(source, Layout.MAX_RECORD_BYTES);
    }

    /** @param maxRecordBytes keeps a damaged length from filling the heap */
    public ArchiveReader(InputStream source, long maxRecordBytes) throws IOException {
        this(source, maxRecordBytes, bytes -> {});
    }

    public ArchiveReader(InputStream source, long maxRecordBytes, RecordAdmission room) throws IOException {
        this.room = room;
        this.maxRecordBytes = Math.min(maxRecordBytes, Layout.MAX_RECORD_BYTES);
        in = new DataInputStream(new BufferedInputStream(source, 1 << 16));
        if (!new String(checked(Layout.MAGIC.length()), StandardCharsets.US_ASCII).equals(Layout.MAGIC)) {
            throw new IOException("this is not an archive of tenants: it does not start with " + Layout.MAGIC);
        }
        ByteBuffer head = ByteBuffer.wrap(checked(Short.BYTES + Long.BYTES));
        verify();
        int version = head.getShort() & 0xFFFF;
        if (version != Layout.VERSION) {
            throw new IOException("the archive has version " + version + ", and this release reads version "
                    + Layout.VERSION + ": use a newer release");
        }
        timeMs = head.getLong();
    }

    /** The time of the state that the archive holds. */
    public long timeMs() {
        return timeMs;
    }

    /**
     * The next item, or null at the end.
     *
     * @throws IOException that names the place, if the archive is damaged or cut short
     */
    public @Nullable Item next() throws IOException {
        recordStart = position;
        ByteBuffer head = ByteBuffer.wrap(checked(1 + Integer.BYTES));
        int kind = head.get() & 0xFF;
        int length = head.getInt();
        if (length < 0 || length > maxRecordBytes) {
            throw damaged("its length is " + length);
        }
        room.admitRecord(length);
        byte[] payload = checked(length);
        verify();
        if (kind == Layout.END) {
            if (in.read() >= 0) {
                throw damaged("bytes follow the end");
            }
            return null;
        }
        try {
            return layout.decode(kind, payload);
        } catch (IOException | RuntimeException e) {
            throw damaged("it cannot be read (" + e.getMessage() + ")");
        }
    }

    private void verify() throws IOException {
        if (ByteBuffer.wrap(read(Integer.BYTES)).getInt() != (int) checksum.getValue()) {
            throw damaged("its checksum does not match");
        }
    }

    private byte[] checked(int length) throws IOException {
        byte[] bytes = read(length);
        checksum.update(bytes);
        return bytes;
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw damaged("the archive ends early");
        }
        return bytes;
    }

    /** The error for a problem in the last record, with its place. */
    public IOException damaged(String problem) {
        return new IOException(
                "the archive is damaged in the record at byte " + recordStart + ": " + problem + "; export it again");
    }
}
