package io.sluice.rocketmqtests;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Seeded scripts get from a tenant of the default plan what they get from RocketMQ. */
@Timeout(600)
@ExtendWith(SluiceExtension.class)
final class SameAsRocketMqIT {
    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("a new group on an empty queue", "-1", "0", "it must not skip the first message"),
            new Difference("the first message from CONSUME_FROM_LAST_OFFSET", "old", "new", "RocketMQ ignores it"),
            new Difference("the first message from CONSUME_FROM_TIMESTAMP", "old", "later", "RocketMQ ignores it"),
            new Difference("queues to read after createTopic with 2", "2", "8", "no message becomes unreadable"),
            new Difference("queues to read after a send with 1", "1", "4", "the route has created the topic"),
            new Difference("a delay level can be recalled", "false", "true", "levels and timers are one mechanism"),
            new Difference("a timer of four days", "error 13", "SEND_OK", "timers may be longer"),
            new Difference("a timer of ten years", "error 13", "SEND_OK", "timers may be longer"),
            new Difference("checked messages keep their flags", "false", "true", "RocketMQ loses them"),
            new Difference("the filter amount BETWEEN 6 AND 2", "error 23", "accepted", "it is a JMS selector"),
            new Difference("the filter region > 'eu'", "error 23", "accepted", "it is a JMS selector"),
            new Difference("matches of price < 3", "0", "1", "a decimal compares with a whole number"),
            new Difference("the end of a missing queue", "0", "error -1", "a mistake gets an error"),
            new Difference("a recall of an unknown message", "ABC123", "error 604", "a recall tells its outcome"),
            new Difference("a body of 2 MB", "SEND_OK", "error 13", "the plan's messageBytes applies"));

    /** A deliberate difference in the line that begins with {@code what}. The manual lists them. */
    private record Difference(String what, String rocketMq, String sluice, String reason) {}

    @Test
    void clientsSeeTheSameMessagesOffsetsAndErrors(LocalCluster cluster, @TempDir Path directory) throws Exception {
        List<Long> seeds = RecordedPeer.seeds(1);
        Recording rocketMq = RocketMqTranscripts.ofRocketMq(seeds, directory);
        Map<String, String> differences = DIFFERENCES.stream()
                .collect(Collectors.toMap(
                        each -> each.what + ": " + each.rocketMq, each -> each.what + ": " + each.sluice));
        RocketAccess access = RocketAccess.make(cluster, "scripts");
        // Sluice creates a topic when a client asks for its route.
        ScriptedBroker sluice =
                new ScriptedBroker("sluice", access.address(), access.hook(), (topic, queueCount) -> {});

        rocketMq.assertMatches(RocketMqTranscripts.play(sluice, seeds), differences);
    }
}
