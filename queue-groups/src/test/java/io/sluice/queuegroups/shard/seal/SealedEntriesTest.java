package io.sluice.queuegroups.shard.seal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogReader;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.CommandCheck;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import io.sluice.queuegroups.shard.compress.EntryCompressor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class SealedEntriesTest {
    private final Map<Long, SecretKey> keys = new HashMap<>(Map.of(1L, key("a"), 2L, key("b")));
    private final EntrySealer sealer = new EntrySealer(() -> true, keys::get, () -> 1);

    private static SecretKey key(String letter) {
        return new SecretKeySpec(letter.repeat(32).getBytes(StandardCharsets.US_ASCII), "HmacSHA256");
    }

    private static ByteBuffer message(String body) {
        return MessageWriter.toBuffer(Message.of(body).withKey("visible"));
    }

    private static ShardCommand publish(long tenantId, List<ByteBuffer> messages) {
        ByteBuffer all = ByteBuffer.allocate(
                messages.stream().mapToInt(ByteBuffer::remaining).sum());
        messages.forEach(message -> all.put(message.duplicate()));
        var section = new PublishCommand.Section(10, messages.size(), all.capacity(), MessageFormat.HAS_KEY);
        return new PublishCommand(1, 1, false, List.of(section), all.flip()).forGroup(tenantId, 5);
    }

    private static ByteBuffer pack(EntrySealer sealer, ShardCommand... commands) {
        sealer.begin();
        int bytes = ShardEntry.HEADER_BYTES;
        for (ShardCommand command : commands) {
            assertThat(sealer.admits(command)).isTrue();
            bytes += command.sizeBytes();
        }
        ByteBuffer target = ByteBuffer.allocate(bytes + sealer.trailerBytes());
        ShardEntryWriter writer = new ShardEntryWriter(target);
        List.of(commands).forEach(writer::tryAdd);
        writer.finish(0);
        return sealer.seal(target);
    }

    private ByteBuffer ofTwoTenants() {
        return pack(sealer, publish(1, List.of(message("secret one"))), publish(2, List.of(message("secret two"))));
    }

    private EntryMessages read(ByteBuffer entry) throws IOException {
        return logged(entry).read(1);
    }

    private LoggedMessages logged(ByteBuffer entry) {
        LogReader log = new LogReader() {
            @Override
            public ByteBuffer cached(long index) {
                return entry;
            }

            @Override
            public ByteBuffer read(long index) {
                return entry;
            }
        };
        return new LoggedMessages(log, keys::get);
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }

    @Test
    void hidesTheBodyAndItsChecksumInEachKindOfCommand() throws IOException {
        ByteBuffer message = message("top secret");
        List<MessageRange> ranges = List.of(new MessageRange(3, 0, 1));
        ByteBuffer entry = pack(
                sealer,
                publish(1, List.of(message)),
                new ClaimCommand("c", "k", ClaimMode.values()[0], 0, 10, 0, message).forGroup(1, 5),
                new ForwardCommand(10, 6, 1, 1, message).forGroup(2, 5),
                new RelocateCommand(10, ranges, message).forGroup(1, 5),
                new ImportMessagesCommand(1, 0, ranges, message).forGroup(2, 5));

        EntryMessages read = read(entry);
        for (int i = 0; i < 5; i++) {
            assertThat(read.slice(i, 1)).isEqualTo(message);
        }
        assertThat(text(entry)).contains("visible").doesNotContain("secret", text(message.slice(4, 6)));
        assertThat(CommandCheck.problemIn(entry)).isNull();
    }

    @Test
    void everySliceEqualsThatOfThePlainEntry() throws IOException {
        Random random = new Random(1);
        for (int maxBytes : new int[] {1, 600, 30_000}) {
            List<ByteBuffer> messages = Stream.generate(() -> message("x".repeat(random.nextInt(maxBytes))))
                    .limit(100)
                    .toList();
            ShardCommand[] commands = {publish(1, messages), publish(2, messages.subList(0, 20))};
            EntryMessages plain = EntryMessages.of(pack(EntrySealer.off(), commands));
            EntryMessages opened = read(pack(sealer, commands));
            for (int i = 0; i < 200; i++) {
                int first = random.nextInt(plain.count());
                int count = 1 + random.nextInt(Math.min(8, plain.count() - first));
                assertThat(opened.slice(first, count)).isEqualTo(plain.slice(first, count));
            }
            assertThat(opened.sizeBytes()).isLessThan(plain.sizeBytes() + 2 * EntrySealer.MAX_BYTES_FOR_ONE);
        }
    }

    @Test
    void equalBodiesNeverLookTheSame() {
        ShardCommand command = publish(1, List.of(message("the same body")));
        Set<ByteBuffer> seen = new HashSet<>();
        for (EntrySealer leader : List.of(sealer, sealer, new EntrySealer(() -> true, keys::get, () -> 1))) {
            EntryMessages raw = EntryMessages.of(pack(leader, command, command), (start, end) -> {});
            seen.addAll(List.of(raw.slice(0, 1), raw.slice(1, 1)));
        }
        assertThat(seen).hasSize(6);
    }

    @Test
    void aMissingOrWrongKeyConcernsOnlyItsTenant() throws IOException {
        EntryMessages entry = read(ofTwoTenants());
        keys.remove(1L);
        sealer.begin();
        assertThat(sealer.admits(publish(1, List.of(message("late"))))).isFalse();
        assertThat(sealer.admits(new UnsubscribeCommand().forGroup(1, 5))).isTrue();
        assertThatThrownBy(() -> entry.slice(0, 1)).hasMessageContaining("has no storage key");
        keys.put(1L, keys.get(2L));
        assertThatThrownBy(() -> entry.slice(0, 1)).hasMessageContaining("another key");
        assertThat(entry.slice(1, 1)).isEqualTo(message("secret two"));
    }

    @Test
    void refusesEachAlteredByteOfABodyOrTheTrailer() {
        ByteBuffer entry = ofTwoTenants();
        int lastBody = entry.limit() - sealer.trailerBytes() - "secret two".length();
        for (int at = lastBody; at < entry.limit(); at++) {
            entry.put(at, (byte) ~entry.get(at));
            assertThatThrownBy(() -> read(entry).slice(0, 2), "byte %d", at).isInstanceOf(SealedBodyException.class);
            entry.put(at, (byte) ~entry.get(at));
        }
    }

    @Test
    void aBodyThatLooksLikeASealedEntryStaysAsItIs() throws IOException {
        ByteBuffer forged = MessageWriter.toBuffer(Message.of(ofTwoTenants().array()));
        for (EntrySealer each : List.of(sealer, EntrySealer.off())) {
            assertThat(read(pack(each, publish(1, List.of(forged)))).slice(0, 1))
                    .isEqualTo(forged);
        }
    }

    private static List<ByteBuffer> orders(int count) {
        Random random = new Random(count);
        return Stream.generate(() -> message("a secret order with the usual fields, ".repeat(6) + random.nextInt()))
                .limit(count)
                .toList();
    }

    @Test
    void compressesBodiesBeforeItEncryptsThem() throws IOException {
        ShardCommand[] commands = {publish(1, orders(700)), publish(2, orders(9)), publish(1, orders(1))};
        EntryCompressor compressor = new EntryCompressor(tenantId -> tenantId == 1, (tenantId, plain, stored) -> {});
        ByteBuffer onlyEncrypted = pack(sealer, commands);
        ByteBuffer sealed = pack(sealer.compressing(tenantId -> tenantId == 1), commands);
        ByteBuffer stored = compressor.compress(sealed);

        assertThat(stored.remaining())
                .isLessThan(compressor.compress(onlyEncrypted).remaining() / 5);
        assertThat(text(sealed)).contains("visible").doesNotContain("secret");
        assertThat(ShardEntry.isSealed(sealed)).isTrue();
        EntryMessages plain = EntryMessages.of(pack(EntrySealer.off(), commands));
        EntryMessages opened = read(CompressedEntry.decompress(stored));
        assertThat(opened.slice(400, 1)).isEqualTo(plain.slice(400, 1));
        assertThat(opened.slice(0, 710)).isEqualTo(plain.slice(0, 710));
    }

    @Test
    void theNeighbourOfACompressingTenantReadsTheSharedEntryFromMemory() {
        ByteBuffer entry = pack(sealer.compressing(id -> id == 1), publish(1, orders(9)), publish(2, orders(9)));
        keys.remove(1L);

        EntryMessages cached = logged(entry).cached(1);
        assertThat(cached.slice(9, 1)).isEqualTo(orders(9).get(0));
        assertThatThrownBy(() -> cached.slice(0, 1)).hasMessageContaining("tenant 1 has no storage key");
    }

    @Test
    void refusesAnAlteredLengthFlagOrCiphertextOfACompressedSpan() {
        ShardCommand command = publish(1, orders(9));
        ByteBuffer entry = pack(sealer.compressing(tenantId -> true), command);
        int start = SealTrailer.read(entry).spans().get(0).start();
        int lengthAt = start + MessageFormat.FIXED_BYTES - Integer.BYTES;
        int flagAt = ShardEntry.HEADER_BYTES + command.sizeBytes() + Long.BYTES + Integer.BYTES;
        for (int at :
                new int[] {lengthAt, lengthAt + 1, lengthAt + 3, flagAt, MessageFormat.bodyPosition(entry, start)}) {
            entry.put(at, (byte) (entry.get(at) ^ 0x80));
            assertThatThrownBy(() -> read(entry).slice(0, 1), "byte %d", at).hasMessageContaining("altered on disk");
            entry.put(at, (byte) (entry.get(at) ^ 0x80));
        }
    }

    @Test
    void opensTheEntryOfFormatThree() throws IOException {
        Path file = Path.of("src/test/resources/golden/sealed-entry-3.hex");
        EntryMessages entry = read(
                ByteBuffer.wrap(HexFormat.of().parseHex(Files.readString(file).strip())));
        assertThat(entry.slice(0, 1)).isEqualTo(message("secret one"));
        assertThat(entry.slice(1, 1)).isEqualTo(message("secret two"));
    }
}
