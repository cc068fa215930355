package io.sluice.queuegroups.shard.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogReader;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CompressedEntriesTest {
    private static final long PLAIN_TENANT = 9;

    private final List<List<Integer>> reported = new ArrayList<>();
    private final EntryCompressor compressor = new EntryCompressor(
            tenantId -> tenantId != PLAIN_TENANT,
            (tenantId, plainBytes, storedBytes) -> reported.add(List.of((int) tenantId, plainBytes, storedBytes)));
    private final PlainEntries entries = new PlainEntries();
    private final Log log = new Log();

    /** Has the entries from {@code firstCached} on in its tail cache. */
    private static final class Log implements LogReader {
        final Map<Long, ByteBuffer> stored = new HashMap<>();
        long firstCached;
        int readCount;

        @Override
        public @Nullable ByteBuffer cached(long index) {
            return index < firstCached ? null : stored.get(index);
        }

        @Override
        public @Nullable ByteBuffer read(long index) {
            readCount++;
            return stored.get(index);
        }
    }

    private static ShardCommand command(long tenantId, byte[] payload) {
        return new ShardCommand(
                CommandType.PUBLISH, 1, 0, tenantId, 5, 0, 1, ByteBuffer.wrap(payload), ByteBuffer.allocate(0));
    }

    private static ShardCommand command(long tenantId, String payload) {
        return command(tenantId, payload.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] noise(int bytes) {
        byte[] noise = new byte[bytes];
        new Random(bytes).nextBytes(noise);
        return noise;
    }

    private static ByteBuffer entry(ShardCommand... commands) {
        int bytes = Stream.of(commands).mapToInt(ShardCommand::sizeBytes).sum();
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(ShardEntry.HEADER_BYTES + bytes));
        List.of(commands).forEach(writer::tryAdd);
        return writer.finish(7);
    }

    @Test
    void compressesAdjacentCommandsTogetherAndLeavesThoseOfOtherTenantsPlain() throws IOException {
        ShardCommand small = command(1, "order ".repeat(100));
        String foreign = "foreign ".repeat(500);
        ByteBuffer plain = entry(small, small, small, command(PLAIN_TENANT, foreign), small);
        ByteBuffer stored = compressor.compress(plain);

        assertThat(CompressedEntry.decompress(stored)).isEqualTo(plain);
        assertThat(CompressedEntry.plainBytes(stored)).isEqualTo(plain.remaining());
        assertThat(StandardCharsets.ISO_8859_1.decode(stored.duplicate()).toString())
                .contains(foreign);
        assertThat(reported).hasSize(2).endsWith(List.of(1, small.sizeBytes(), small.sizeBytes()));
        assertThat(reported.get(0).get(2)).isLessThan(100);
    }

    @Test
    void theSizeOfABlockDoesNotDependOnTheCommandsOfAnotherTenant() {
        byte[] secret = noise(2_000);
        ByteBuffer guessed = entry(command(1, secret), command(2, secret));

        assertThat(compressor.compress(guessed)).isSameAs(guessed);
    }

    @Test
    void returnsTheEntryItselfIfNothingIsWorthCompressing() {
        for (ByteBuffer plain : List.of(
                entry(command(PLAIN_TENANT, new byte[50_000])),
                entry(command(1, new byte[900])),
                entry(command(1, noise(50_000)), command(1, new byte[5_000])),
                entry(command(1, new byte[CompressedEntry.MAX_PLAIN_BYTES])))) {
            assertThat(compressor.compress(plain)).isSameAs(plain);
        }
    }

    @Test
    void refusesLengthsThatAreNotTrue() {
        ByteBuffer stored = compressor.compress(entry(command(1, new byte[100_000])));
        int plainBytes = stored.getInt(2);
        int blockAt = 6 + CompressedEntry.BLOCK_HEADER_BYTES + ShardEntry.HEADER_BYTES;
        for (int lie :
                new int[] {Integer.MAX_VALUE, -1, CompressedEntry.MAX_PLAIN_BYTES + 1, plainBytes + 1, plainBytes - 1
                }) {
            stored.putInt(2, lie).putInt(blockAt, plainBytes - ShardEntry.HEADER_BYTES);
            assertThatThrownBy(() -> CompressedEntry.decompress(stored)).hasMessageContaining("states " + lie);
            assertThat(CompressedEntry.plainBytes(stored)).isBetween(1, CompressedEntry.MAX_PLAIN_BYTES);

            stored.putInt(blockAt, lie - ShardEntry.HEADER_BYTES);
            assertThatThrownBy(() -> CompressedEntry.decompress(stored)).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> entries.forApply(3, stored, null))
                .hasMessageContaining("entry 3 cannot be decompressed");
    }

    @Test
    void aDamagedOrTruncatedEntryFailsOnlyAsAnIoException() {
        ByteBuffer stored = compressor.compress(entry(command(1, "order ".repeat(999)), command(2, "b".repeat(2_000))));
        int refusedCount = 0;
        for (int at = 6; at < stored.limit(); at++) {
            ByteBuffer cut = stored.slice(0, at);
            assertThatThrownBy(() -> CompressedEntry.decompress(cut)).isInstanceOf(IOException.class);
            stored.put(at, (byte) ~stored.get(at));
            try {
                assertThat(CompressedEntry.decompress(stored).remaining()).isEqualTo(stored.getInt(2));
            } catch (IOException e) {
                refusedCount++;
            }
            stored.put(at, (byte) ~stored.get(at));
        }
        assertThat(refusedCount).isGreaterThan(30);
    }

    private ByteBuffer append(long index, int bytes, @Nullable LogReader leaderLog) {
        ByteBuffer plain = entry(command(1, new byte[bytes]));
        ByteBuffer stored = compressor.compress(plain);
        log.stored.put(index, stored);
        assertThat(entries.forApply(index, stored, leaderLog)).isEqualTo(plain);
        return plain;
    }

    @Test
    void theLeaderKeepsThePlainFormOnlyWhileTheTailCacheHasTheEntry() {
        ByteBuffer first = append(1, 5_000, log);
        assertThat(entries.of(log).cached(1)).isEqualTo(first);

        log.firstCached = 2;
        ByteBuffer second = append(2, 6_000, log);
        assertThat(entries.of(log).cached(1)).isNull();
        assertThat(entries.of(log).cached(2)).isEqualTo(second);
    }

    @Test
    void onlyAReadDecompressesAndRepeatedReadsDoSoOnce() throws IOException {
        LogReader reader = entries.of(log);
        ByteBuffer plain = append(1, 5_000, null);
        assertThat(reader.cached(1)).isNull();

        for (int i = 0; i < 10; i++) {
            assertThat(reader.read(1)).isEqualTo(plain);
        }
        assertThat(log.readCount).isEqualTo(1);

        for (long index = 2; index <= 5; index++) {
            assertThat(append(index, PlainEntries.MAX_READ_CACHE_BYTES / 4, null))
                    .isEqualTo(reader.read(index));
        }
        assertThat(reader.cached(2)).as("the cache counts plain bytes").isNull();
        assertThat(reader.cached(3)).isNotNull();
    }
}
