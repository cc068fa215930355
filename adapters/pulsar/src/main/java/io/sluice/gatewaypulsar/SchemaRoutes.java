package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The calls of Pulsar's admin API that allow or forbid a change of schemas. Methods throw {@link Declined}.
 * <em>Confined to:</em> the call's event loop.
 */
final class SchemaRoutes {
    private static final String STRATEGY = "schemaCompatibilityStrategy";
    private static final String UNDEFINED = "UNDEFINED";
    private static final AdminResponse NO_CONTENT = new AdminResponse(204, Buffer.buffer());

    private final PulsarLoop loop;
    private final AdapterSession session;
    private final Topics topics;

    SchemaRoutes(PulsarLoop loop, AdapterSession session) {
        this.loop = loop;
        this.session = session;
        this.topics = new Topics(loop, session);
    }

    /**
     * Returns null for any other call.
     *
     * @param words of the path after {@code /admin/v2/}, decoded
     */
    @Nullable
    Future<AdminResponse> serve(String method, List<String> words, String body) {
        String route =
                words.size() < 4 ? "" : method + " " + words.getFirst() + " " + words.size() + " " + words.getLast();
        return switch (route) {
            case "DELETE schemas 5 schema" -> deleteSchemas(topic(words));
            case "GET persistent 5 " + STRATEGY -> showStrategy(topic(words));
            case "PUT persistent 5 " + STRATEGY -> setStrategy(topic(words), strategyIn(body));
            case "DELETE persistent 5 " + STRATEGY -> setStrategy(topic(words), null);
            case "GET namespaces 4 " + STRATEGY -> showStrategy(store(words));
            case "PUT namespaces 4 " + STRATEGY -> setStrategy(store(words), strategyIn(body));
            default -> null;
        };
    }

    private static TopicName topic(List<String> words) {
        return TopicName.parse("persistent://" + String.join("/", words.subList(1, 4)));
    }

    private SchemaStore store(List<String> words) {
        String namespace = TopicName.namespace(words.get(1) + "/" + words.get(2));
        return new SchemaStore(InternalClient.of(loop, session), TopicName.groupOf(namespace));
    }

    private QueueView stream(TopicName name) {
        QueueView stream = topics.queue(name.address());
        if (stream == null || !Topics.isStream(stream)) {
            throw topics.missing("there is no stream " + name.address() + ": create it");
        }
        return stream;
    }

    /** Returns null for {@code UNDEFINED}. The body is a JSON string. */
    private static @Nullable String strategyIn(String body) {
        String name = body.strip().replace("\"", "");
        if (!name.equals(UNDEFINED) && SchemaStrategy.named(name).isEmpty()) {
            throw Declined.notAllowed(
                    "the strategy is unknown: use one of " + Arrays.toString(SchemaStrategy.values()));
        }
        return name.equals(UNDEFINED) ? null : name;
    }

    /** The definitions stay, since stored messages name them. */
    private Future<AdminResponse> deleteSchemas(TopicName name) {
        topics.requireManage(name);
        int count = new SchemaHistory(InternalClient.of(loop, session), name.address(), stream(name))
                .labelled()
                .size();
        return label(name.address(), ClientDeclaration.PULSAR_SCHEMAS, SchemaHistory.DELETED)
                .map(AdminResponse.json(JsonObject.of("version", count)));
    }

    private Future<AdminResponse> showStrategy(TopicName name) {
        topics.requireAny(name);
        Optional<SchemaStrategy> strategy = SchemaStrategy.setOn(stream(name));
        return read(strategy.map(each -> AdminResponse.json(each.name())).orElse(NO_CONTENT));
    }

    private Future<AdminResponse> setStrategy(TopicName name, @Nullable String strategy) {
        topics.requireManage(name);
        stream(name);
        return label(name.address(), ClientDeclaration.PULSAR_SCHEMA_STRATEGY, strategy)
                .map(NO_CONTENT);
    }

    private Future<AdminResponse> showStrategy(SchemaStore store) {
        requireManage(store);
        return read(AdminResponse.json(
                SchemaStrategy.setOn(store.view()).map(SchemaStrategy::name).orElse(UNDEFINED)));
    }

    private Future<AdminResponse> setStrategy(SchemaStore store, @Nullable String strategy) {
        requireManage(store);
        requireFormat();
        return new QueueChanges(loop, session)
                .createGroup(store.group())
                .compose(group -> session.requests.administer(() -> Future.succeededFuture(group)))
                .compose(created -> store.create())
                .compose(queue -> label(store.address(), ClientDeclaration.PULSAR_SCHEMA_STRATEGY, strategy))
                .map(NO_CONTENT);
    }

    private void requireManage(SchemaStore store) {
        if (!session.caller().key().permissions().mayManage(store.group(), SchemaStore.QUEUE)) {
            throw new Declined(
                    ServerError.AUTHORIZATION,
                    "key " + store.client().keyName() + " needs the permission to manage " + store.address());
        }
    }

    private void requireFormat() {
        if (!loop.schemas.hasHistories()) {
            throw Declined.notAllowed("not all nodes check schemas yet: " + FormatVersion.REMEDY);
        }
    }

    private Future<AdminResponse> read(AdminResponse response) {
        return session.requests
                .administer(() -> Future.succeededFuture(loop.node.admin().admitList(session.caller())))
                .map(response);
    }

    private Future<Void> label(QueueAddress queue, String name, @Nullable String value) {
        requireFormat();
        QueueAdmin.Settings settings = new QueueAdmin.Settings(Map.of(), Collections.singletonMap(name, value));
        return session.requests.administer(() -> loop.node.admin().change(session.caller(), queue, settings));
    }
}
