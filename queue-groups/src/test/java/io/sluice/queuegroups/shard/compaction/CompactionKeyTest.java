package io.sluice.queuegroups.shard.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompactionKeyTest {
    /** The metadata are protobuf: a producer's name, a sequence id, and then perhaps the keys "k" and "m". */
    @ParameterizedTest
    @CsvSource({
        "0a0170109601, m",
        "0a017010960132016b9201016d, k",
        "0a01701096019201016d, ",
        "0a7f70, m",
        "10ffffffffffffffffffffff, m",
    })
    void aPulsarMessageWithAnOrderingKeyIsReplacedByItsOwnKey(String metadata, String key) {
        OriginSection origin =
                new OriginSection(OriginSection.PULSAR, HexFormat.of().parseHex(metadata));
        ByteBuffer message =
                MessageWriter.toBuffer(Message.of(new byte[1]).withKey("m").withOrigin(origin));

        assertThat(CompactionKey.of(message, 0)).isEqualTo(key == null ? null : UTF_8.encode(key));
    }
}
