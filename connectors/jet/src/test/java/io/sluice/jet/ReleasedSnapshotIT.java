package io.sluice.jet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.BroadcastKey;
import com.hazelcast.jet.core.EventTimePolicy;
import com.hazelcast.jet.core.test.TestOutbox;
import com.hazelcast.jet.core.test.TestProcessorContext;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The stages go on from what those of a release saved in a job's snapshot and in their checkpoint. */
@ExtendWith(SluiceExtension.class)
@Timeout(120)
final class ReleasedSnapshotIT {
    private static final Path RELEASES = Path.of("src/test/resources/releases");

    private final TestOutbox outbox = new TestOutbox(new int[] {10}, 10);
    private final TestProcessorContext context =
            new TestProcessorContext().setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE);
    private Tenant tenant;
    private SluiceClient client;
    private ReadingProcessor source;
    private PublishingProcessor sink;

    /** Jet finds the state of a stage by its name. */
    private List<String> names;

    static List<Path> releases() throws IOException {
        try (Stream<Path> files = Files.list(RELEASES)) {
            return files.sorted().toList();
        }
    }

    @BeforeEach
    void prepare(Tenant fresh) throws Exception {
        tenant = fresh;
        tenant.createQueue("g/in", "{\"form\": \"stream\"}");
        tenant.createQueue("g/positions", "{\"form\": \"state\"}");
        tenant.createQueue("g/out");
        client = tenant.connect();
        publish("g/in", Message.of("published"));
        publish("g/in", Message.of("saved").withKey("k").withHeader("h", "v"));
        sink = new PublishingProcessor(new MemberClient(tenant::options), "g/out", "g/positions");
        openSource();
        sink.init(outbox, context);
        SluiceJet stages = SluiceJet.of(tenant.url());
        names = List.of(
                stages.stream("g/in", StartPosition.EARLIEST).name(),
                stages.sink("g/out").name());
    }

    private void openSource() throws Exception {
        source = new ReadingProcessor(
                new MemberClient(tenant::options), "g/in", "earliest", EventTimePolicy.noEventTime());
        source.init(outbox, context);
    }

    @AfterEach
    void close() {
        source.close();
        sink.close();
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsASnapshotBeforeItsRecordIsPublished() throws Exception {
        sink.tryProcess(0, read());
        sink.saveToSnapshot();
        sink.snapshotCommitPrepare();
        sink.snapshotCommitFinish(true);
        outbox.snapshotQueue().clear();
        sink.tryProcess(0, read());
        source.saveToSnapshot();
        sink.saveToSnapshot();
        ReceivedMessage checkpoint = client.receiver("g/positions")
                .withSubscription("record")
                .withFilter("#")
                .receive(1, 60_000)
                .get(0);
        Path file =
                Files.createDirectories(RELEASES).resolve("format-" + Integer.getInteger("sluice.release") + ".ser");
        // Jet writes the sink's state by Java's serialization too.
        try (ObjectOutputStream out =
                new ObjectOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW))) {
            out.writeObject(names);
            out.writeObject(checkpoint.body());
            out.writeObject(checkpoint.key());
            out.writeObject(outbox.snapshotQueue().remove().getValue());
            out.writeObject(outbox.snapshotQueue().element().getKey());
            out.writeObject(outbox.snapshotQueue().element().getValue());
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void publishTheSavedRecordOnceAndReadOnBehindIt(Path release) throws Exception {
        read();
        long savedMs = read().timestampMs();
        source.close();
        openSource();
        try (ObjectInputStream in = new ObjectInputStream(Files.newInputStream(release))) {
            assertThat(names).isEqualTo(in.readObject());
            publish("g/positions", Message.of((byte[]) in.readObject()).withKey((String) in.readObject()));
            source.restoreFromSnapshot(
                    BroadcastKey.broadcastKey("g/in"), publishedAt(savedMs, (long[]) in.readObject()));
            sink.restoreFromSnapshot(in.readObject(), in.readObject());
        }
        publish("g/in", Message.of("today"));

        assertThat(read().text()).isEqualTo("today");
        assertThat(client.receiver("g/out").receive(10, 60_000))
                .map(message -> message.key() + message.headers() + new String(message.body(), UTF_8))
                .containsExactly("k{h=v}saved");
    }

    /**
     * From format 4 on, a position knows its message by time and checksum. This stream has the recorded message at
     * another time.
     */
    private static long[] publishedAt(long timestampMs, long[] position) {
        if (position.length > 2) {
            position[2] = (timestampMs << Integer.SIZE | position[2] & 0xFFFF_FFFFL) & Long.MAX_VALUE;
        }
        return position;
    }

    private void publish(String queue, Message message) {
        client.transaction().publish(queue, message).commit().join();
    }

    private SluiceRecord read() {
        Eventually.holds("a record", () -> {
            if (outbox.queue(0).isEmpty()) {
                source.complete();
            }
            return !outbox.queue(0).isEmpty();
        });
        return outbox.<SluiceRecord>queue(0).remove();
    }
}
