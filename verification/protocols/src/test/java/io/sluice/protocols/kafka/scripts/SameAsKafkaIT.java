package io.sluice.protocols.kafka.scripts;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Seeded scripts get from a tenant of the default plan what they get from Kafka. */
@Timeout(900)
@ExtendWith(SharedNodes.class)
final class SameAsKafkaIT {
    /** Kafka's line, and Sluice's. The manual lists these differences. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "segment.bytes=100: InvalidConfigurationException", "segment.bytes=100: done",
            "message.format.version=2.8: InvalidConfigurationException", "message.format.version=2.8: done",
            "delete a b: UnknownTopicOrPartitionException", "delete a b: InvalidTopicException",
            "grow a b: UnknownTopicOrPartitionException", "grow a b: InvalidTopicException",
            "set to null: InvalidRequestException", "set to null: InvalidConfigurationException");

    @Test
    void clientsSeeTheSameThroughMistakesCrashesAndARestart(Account account, @TempDir Path folder) throws Exception {
        List<Long> seeds = RecordedPeer.seeds(1);
        Recording kafka = KafkaTranscripts.ofKafka(seeds, folder);
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/kafka", "{}");
        try (ScriptedBroker sluice = ScriptedBroker.of(account)) {
            Transcript ours = KafkaTranscripts.play(sluice, seeds, Duration.ofMinutes(1), () -> {
                account.kill(0);
                account.restore();
            });

            kafka.assertMatches(ours, DIFFERENCES);
        }
    }
}
