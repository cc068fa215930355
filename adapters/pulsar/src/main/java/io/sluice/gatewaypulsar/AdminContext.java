package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin.Paged;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.SubscriptionAdmin.Partition;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the routes of one admin call share. Methods throw {@link Declined}. <em>Confined to:</em> its event loop. */
record AdminContext(PulsarLoop loop, AdapterSession session, Topics topics, QueueChanges changes) {
    AdminContext(PulsarLoop loop, AdapterSession session) {
        this(loop, session, new Topics(loop, session), new QueueChanges(loop, session));
    }

    long nowMs() {
        return loop.node.nowMs().getAsLong();
    }

    /** Responds with a value from the directory, and counts that as an operation. Null gives an empty response. */
    Future<AdminResponse> read(Supplier<@Nullable Object> value) {
        return session.requests
                .administer(() -> Future.succeededFuture(loop.node.admin().admitList(session.caller())))
                .map(admitted -> AdminResponse.json(value.get()));
    }

    /** Returns the stream of a topic or of a partition, if the API key has any permission for it. */
    QueueView stream(TopicName name) {
        topics.requireAny(name);
        QueueView stream = topics.queue(name.address());
        if (stream == null || !Topics.isStream(stream)) {
            throw topics.missing("there is no stream " + name.address() + ": check the name, or create it");
        } else if (name.partition() >= 0) {
            topics.get(name);
        }
        return stream;
    }

    /** Returns the address of all partitions of a topic, or of the one that the name has. */
    QueueAddress address(TopicName name) {
        stream(name);
        return name.partition() < 0 ? name.address() : topics.get(name).address();
    }

    /** Completes with the state of the partitions that the name refers to. */
    Future<List<Partition>> survey(TopicName name) {
        QueueAddress address = address(name);
        List<Partition> found = new ArrayList<>();
        return session.requests
                .administer(() -> loop.node
                        .admin()
                        .subscriptions()
                        .survey(session.caller(), address)
                        .andThen(asked -> {
                            List<Partition> page =
                                    asked.succeeded() ? asked.result().page() : null;
                            found.addAll(page == null ? List.of() : page);
                        })
                        .map(Paged::verdict))
                .map(found);
    }

    /** Reports a part of a topic's policy that has no effect. */
    void report(String setting, TopicName topic) {
        session.core.reportIgnored(
                SettingTable.PULSAR.scope("topic policy").ignored(setting),
                topic.address().toString());
    }
}
