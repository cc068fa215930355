package io.sluice.connect.compare;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a table's rows with a digest of each value, spread over temporary files by key. So two databases need not
 * sort alike, and only one part must fit the heap. <em>Confined to:</em> one thread.
 */
final class RowDigests implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("sluice-compare-");
    private final List<DataOutputStream> parts = new ArrayList<>();
    private final MessageDigest sha;
    private final int columnCount;

    RowDigests(int partCount, int columnCount) throws IOException {
        this.columnCount = columnCount;
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        for (int part = 0; part < partCount; part++) {
            parts.add(new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file(part)))));
        }
    }

    void add(String key, List<@Nullable String> values) throws IOException {
        DataOutputStream out = parts.get(Math.floorMod(digest(key), parts.size()));
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
        for (String value : values) {
            out.writeLong(value == null ? 0 : digest(value));
        }
    }

    private long digest(String text) {
        return ByteBuffer.wrap(sha.digest(text.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    /** Call it once for each part, after all rows were added. */
    void read(int part, BiConsumer<String, long[]> rows) throws IOException {
        parts.get(part).writeInt(-1);
        parts.get(part).flush();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file(part))))) {
            for (int length = in.readInt(); length >= 0; length = in.readInt()) {
                String key = new String(in.readNBytes(length), StandardCharsets.UTF_8);
                long[] digests = new long[columnCount];
                for (int i = 0; i < columnCount; i++) {
                    digests[i] = in.readLong();
                }
                rows.accept(key, digests);
            }
        }
    }

    private Path file(int part) {
        return folder.resolve(String.valueOf(part));
    }

    @Override
    public void close() throws IOException {
        for (int part = 0; part < parts.size(); part++) {
            parts.get(part).close();
            Files.delete(file(part));
        }
        Files.delete(folder);
    }
}
