package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageSearchTest {
    private static PeekedMessages stored(Message... messages) {
        return new PeekedMessages(
                IntStream.range(0, messages.length)
                        .mapToObj(i ->
                                new InspectedMessage(i + 1, 0, 0, 0, 0, 0, null, MessageWriter.toBuffer(messages[i])))
                        .toList(),
                0);
    }

    private static Message compressed(String body) {
        byte[] plain = Message.of(body).body();
        return Message.of("")
                .withCompressedBody(LZ4Factory.safeInstance().fastCompressor().compress(plain), plain.length);
    }

    @ParameterizedTest
    @CsvSource({
        "k1,'','',1",
        "'',region,'',1 2",
        "'',region=a=b,'',2",
        "'','',ÄPFEL,2 3",
        "'',region,äpfel,2",
        "'','',K1,1 2",
        "'','',n=eu,1",
        "k,'','',''"
    })
    void findsMessagesThatMeetAllConditions(String key, String header, String text, String places) {
        PeekedMessages all = stored(
                Message.of(new byte[] {-1, -61}).withKey("k1").withHeader("region", "eu"),
                Message.of("x".repeat(102_398) + "äpfel").withKey("k12").withHeader("region", "a=b"),
                compressed("äpf äpf äpf äpf äpfel"));
        assertThat(new MessageSearch(key, header, text)
                        .filter(all, 9).messages().stream()
                                .map(found -> Long.toString(found.place()))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(places);
    }

    @Test
    void aFullPageGoesOnBehindItsLastMatch() {
        Message match = Message.of("a");
        assertThat(new MessageSearch("", "", "a")
                        .filter(stored(match, match, match), 2)
                        .next())
                .isEqualTo(2);
    }

    @Test
    void decompressionIsBoundedAndWhatItLeavesOutIsCounted() {
        String max = "x".repeat(MessageSearch.MAX_DECOMPRESSED_BYTES);
        Message damaged = Message.of("").withCompressedBody(new byte[] {-1, -1}, 100);
        MessageSearch search = new MessageSearch("", "", "y");
        assertThat(search.filter(stored(damaged, compressed(max + "y"), compressed(max), damaged), 9)
                        .next())
                .isEqualTo(3);
        assertThat(search.unreadCount()).isEqualTo(2);
    }

    @Test
    void textIsFoundWhereverAPlainSearchFindsIt() {
        for (int wanted = 1; wanted < 64; wanted++) {
            String part = Integer.toBinaryString(wanted);
            TextFinder finder = new TextFinder(part);
            assertThat(IntStream.range(0, 2_048).mapToObj(Integer::toBinaryString))
                    .allMatch(text -> finder.isIn(text) == text.contains(part));
        }
    }

    @Test
    void nothingIsInflatedWithoutMemory() {
        MessageSearch search = new MessageSearch("", "", "y");
        PageCharge charge = new PageCharge((tenantId, weight, bytes) -> bytes < 4 << 20 ? () -> {} : null, 1, 1);
        assertThat(charge.reserveForRead()).isTrue();
        assertThat(charge.select(stored(compressed("y")), search, 9)).isNull();
        assertThat(search.decompressedBytes()).isZero();
    }

    @Test
    void aPageIsChargedWithItsEscapesUntilItIsClosed() {
        List<Long> held = new ArrayList<>();
        PageCharge charge = new PageCharge(
                (tenantId, weight, bytes) -> {
                    held.add(bytes);
                    return () -> held.remove(Long.valueOf(bytes));
                },
                1,
                1);
        PeekedMessages page = stored(Message.of(new byte[60_000]).withHeader("h", "\1".repeat(1_000)));
        assertThat(charge.reserveForRead()).isTrue();
        assertThat(charge.select(page, null, 9)).isSameAs(page);
        assertThat(held).hasSize(1).allMatch(bytes -> bytes > 7 * 61_000 && bytes < 10 * 61_000);
        charge.close();
        assertThat(held).isEmpty();
    }
}
