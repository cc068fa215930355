package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewaykafka.admin.BrokerConfig;
import io.sluice.gatewaykafka.groups.epochs.EpochHost;
import io.sluice.gatewaykafka.groups.epochs.TopicCatalog;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Gives a group with member epochs its store, its settings and its topics. <em>Confined to:</em> the group's loop. */
final class EpochSurroundings implements EpochHost {
    private static final int BEATS_PER_SESSION = 3;
    private static final int ACCESS_BYTES = 16;

    private final ConsumerGroupKey key;
    private final KafkaNode node;
    private final GroupSessionState sessionState;
    private final LongPredicate reserve;
    private @Nullable GroupView lastHome;
    private long revision;

    EpochSurroundings(ConsumerGroupKey key, KafkaNode node, GroupSessionState sessionState, LongPredicate reserve) {
        this.key = key;
        this.node = node;
        this.sessionState = sessionState;
        this.reserve = reserve;
    }

    private record Catalog(TopicLookup lookup, String access, long revision) implements TopicCatalog {
        @Override
        public @Nullable Listed find(String name) {
            KafkaTopic topic = lookup.find(name, TopicAccess.CONSUME).topic();
            return topic == null ? null : listed(topic);
        }

        @Override
        public Iterator<Listed> all() {
            return lookup.each(TopicAccess.CONSUME).map(Catalog::listed).iterator();
        }

        private static Listed listed(KafkaTopic topic) {
            return new Listed(topic.id(), topic.name(), topic.partitions());
        }
    }

    // A view is replaced when it changes, and comparing two would go through all their queues.
    @SuppressWarnings("ReferenceEquality")
    TopicCatalog catalog(Permissions permissions) {
        TenantView tenant = node.directory().tenant(key.tenantId());
        GroupView home = tenant == null ? null : tenant.groups().get(key.home());
        if (home != lastHome) {
            lastHome = home;
            revision++;
        }
        byte[] access = MappedNames.sha256(String.join("\n", permissions.texts()));
        return new Catalog(
                new TopicLookup(tenant, key.home(), permissions),
                HexFormat.of().formatHex(access, 0, ACCESS_BYTES),
                revision);
    }

    @Override
    public Future<Void> replace(ConsumerGroupEntries.Head head, Map<String, String> entries) {
        return write(sessionState.stored().rebalance(key.groupId(), head, entries, sessionState.pendingNames()));
    }

    @Override
    public Future<Void> replaceClassic(ConsumerGroupEntries.Head head, Map<String, String> entries) {
        Map<String, String> change = new LinkedHashMap<>(StoredConsumerGroup.newHead(head));
        change.putAll(sessionState.stored().rebalance(key.groupId(), head, entries, sessionState.pendingNames()));
        return write(change);
    }

    @Override
    public Future<Void> write(Map<String, String> entries) {
        return sessionState.write(entries);
    }

    @Override
    public void resign() {
        sessionState.close();
    }

    @Override
    public boolean reserve(long bytes) {
        return reserve.test(bytes);
    }

    @Override
    public void report(String what) {
        sessionState.reportOfGroup(what);
    }

    @Override
    public TopicCatalog.@Nullable Listed topic(String name) {
        QueueView queue = KafkaNames.isTopic(name) ? queue(MappedNames.queue(name)) : null;
        return queue == null ? null : new TopicCatalog.Listed(queue.lastingId(), name, queue.partitions());
    }

    @Override
    public boolean allows(FormatFeature feature) {
        return feature.isIn(node.directory().version());
    }

    @Override
    public int sessionTimeoutMs() {
        return BrokerConfig.SESSION_TIMEOUT.number(queue(TopicLookup.BROKER_CONFIGS));
    }

    @Override
    public int heartbeatIntervalMs() {
        return Math.min(
                BrokerConfig.HEARTBEAT_INTERVAL.number(queue(TopicLookup.BROKER_CONFIGS)),
                sessionTimeoutMs() / BEATS_PER_SESSION);
    }

    private @Nullable QueueView queue(String name) {
        return node.directory().queuesOf(key.tenantId(), key.home()).get(name);
    }
}
