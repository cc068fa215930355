package io.sluice.pulsartests;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.parallel.Isolated;

/** Seeded scripts get from a tenant of the default plan what they get from Pulsar. */
@Timeout(900)
@Isolated("its scripts run side by side, and some must act before a delay ends")
@ExtendWith(SluiceExtension.class)
final class SameAsPulsarIT {
    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("a delay holds for Exclusive", "false", "true", "the message waits before the stream"),
            new Difference("a delay holds for Failover", "false", "true", "the message waits before the stream"),
            new Difference("a delayed message has its receipt's id", "true", "false", "it gets its offset later"),
            new Difference("batched messages have their receipts' ids", "true", "false", "batches are split"),
            new Difference("a reader after the third receipt of a batch", "[d]", "[c, d]", "batches are split"),
            new Difference("a reader's seek to that receipt", "[d]", "[c, d]", "batches are split"),
            new Difference("a consumer's seek to that receipt", "[d]", "[b, c, d]", "Java's SEEK names only the batch"),
            new Difference("left after an ack of a receipt as it is", "[]", "[b, c, d]", "Java's ACK names the batch"),
            new Difference("an ack of an id beyond the end", "accepted", "NotAllowedException", "it has no effect"),
            new Difference("the redelivery count after that", "4", "3", "a request for all covers unseen messages"),
            new Difference("the first schema's version is 0", "true", "false", "a version is a hash"),
            new Difference(
                    "a consumer with a schema, of a topic that has only bytes",
                    "IncompatibleSchemaException",
                    "accepted",
                    "other protocols and links give a topic no schema"),
            new Difference(
                    "a producer with another plain type of key",
                    "accepted",
                    "IncompatibleSchemaException",
                    "Pulsar takes it for the known schema"),
            new Difference(
                    "a reader with the name of a durable subscription",
                    "NotAllowedException",
                    "accepted",
                    "each reader has a subscription of its own"),
            new Difference(
                    "a second producer of one name", "ProducerBusyException", "accepted", "nodes share no names"),
            new Difference("a value of 2 MB", "accepted", "NotAllowedException", "the plan's messageBytes applies"),
            new Difference(
                    "a missing namespace", "TopicDoesNotExistException", "accepted", "first use creates its group"),
            new Difference("explicit hash ranges", "accepted", "NotAllowedException", "not supported"),
            new Difference("an exclusive producer", "accepted", "NotAllowedException", "not supported"),
            new Difference("a value in chunks", "accepted", "NotAllowedException", "not supported"),
            new Difference("a non-persistent topic", "accepted", "NotAllowedException", "not supported"),
            new Difference("POST -wide/partitions 2", "409", "404", "a missing topic has one status"),
            new Difference("PUT -wide/partitions 0", "406", "412", "wrong input has one status"));

    /** A deliberate difference in the lines that begin with {@code what}. The manual lists them. */
    private record Difference(String what, String pulsar, String sluice, String reason) {}

    @Test
    void clientsSeeTheSameMessagesAndErrors(LocalCluster cluster, @TempDir Path directory) throws Exception {
        List<Long> seeds = RecordedPeer.seeds(1);
        Recording pulsar = PulsarTranscripts.ofPulsar(seeds, directory);
        Map<String, String> differences = DIFFERENCES.stream()
                .collect(Collectors.toMap(
                        each -> each.what + ": " + each.pulsar, each -> each.what + ": " + each.sluice));
        PulsarAccess access = PulsarAccess.make(cluster, "scripts");
        AdminCalls admin = AdminCalls.of(cluster, "Bearer " + access.token());

        try (ScriptedBroker sluice = new ScriptedBroker(access.client().build(), admin)) {
            pulsar.assertMatches(PulsarTranscripts.play(sluice, seeds), differences);
        }
        assertThat(differences.keySet()).allMatch(pulsar.lines()::contains, "still occurs");
    }
}
