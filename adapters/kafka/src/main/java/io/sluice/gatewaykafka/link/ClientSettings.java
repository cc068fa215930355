package io.sluice.gatewaykafka.link;

import io.sluice.gateway.spi.session.GroupOptions;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.tenantmanager.api.QueueView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports the settings of a consumer that its requests reveal, and that have no effect. Stateless. */
public final class ClientSettings {
    private static final SettingScope SETTINGS = SettingTable.KAFKA.scope("client setting");
    private static final GroupOptions OPTIONS = new GroupOptions(SettingTable.KAFKA);

    /** How long an idle consumer group stays by default. A client that asks for less loses nothing. */
    private static final long OFFSET_RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    private ClientSettings() {}

    /** @param rack of a Fetch; empty for none */
    public static void checkRack(KafkaClient client, @Nullable String rack) {
        if (rack != null && !rack.isEmpty()) {
            client.gateway().core.reportIgnored(SETTINGS.ignored("client.rack"), "");
        }
    }

    /** Checks the options of the streams in which a consumer group has committed or staged the offsets. */
    public static void checkStreams(KafkaClient client, List<CommittedOffset> offsets) {
        TopicLookup lookup = client.topics();
        offsets.stream().map(CommittedOffset::queue).distinct().forEach(name -> {
            QueueView stream = lookup.queue(name);
            if (stream != null) {
                OPTIONS.report(client.gateway().core, client.group(), name, stream.options());
            }
        });
    }

    /** @param retentionMs of an OffsetCommit; -1 for the broker's default */
    public static void checkOffsetRetention(KafkaClient client, long retentionMs) {
        if (retentionMs > OFFSET_RETENTION_MS) {
            client.gateway().core.reportIgnored(SETTINGS.ignored("offset retention above 7 days"), "");
        }
    }
}
