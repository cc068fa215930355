package io.sluice.gatewaypulsar;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route of a call of Pulsar's admin API, and serves those that list, create and delete topics. Methods throw
 * {@link Declined}. <em>Confined to:</em> the call's event loop.
 */
final class AdminRoutes {
    private final AdminContext context;
    private final AdapterSession session;
    private final Topics topics;
    private final QueueChanges changes;

    AdminRoutes(PulsarLoop loop, AdapterSession session) {
        this.context = new AdminContext(loop, session);
        this.session = session;
        this.topics = context.topics();
        this.changes = context.changes();
    }

    /**
     * @param path after {@code /admin/v2/}, not decoded
     * @param query not decoded; null for none
     */
    Future<AdminResponse> serve(String method, String path, @Nullable String query, String body) {
        List<String> words = Stream.of(path.split("/")).map(AdminRoutes::decode).toList();
        Future<AdminResponse> ofSchemas = new SchemaRoutes(context.loop(), session).serve(method, words, body);
        if (ofSchemas != null) {
            return ofSchemas;
        }
        if (words.size() < 3) {
            return notServed();
        }
        String namespace = TopicName.namespace(words.get(1) + "/" + words.get(2));
        if (method.equals("GET") && words.equals(List.of("namespaces", words.get(1), words.get(2), "topics"))) {
            return context.read(() -> topics.listPartitions(namespace));
        }
        boolean listsPartitioned =
                method.equals("GET") && words.subList(3, words.size()).equals(List.of("partitioned"));
        if (words.size() > 3 && words.getFirst().equals("persistent") && !listsPartitioned) {
            TopicName topic = TopicName.parse("persistent://" + String.join("/", words.subList(1, 4)));
            return serve(new AdminRequest(method, topic, words.subList(4, words.size()), query, body));
        }
        return switch (method + " " + words.getFirst()
                + (words.size() == 3 ? "" : listsPartitioned ? "/partitioned" : "/*")) {
            case "PUT namespaces" -> createNamespace(TopicName.groupOf(namespace), body);
            case "GET persistent" -> context.read(() -> topics.listPartitions(namespace));
            case "GET persistent/partitioned" -> context.read(() -> partitioned(namespace));
            case "GET non-persistent", "GET non-persistent/partitioned" -> context.read(List::of);
            default -> notServed();
        };
    }

    private Future<AdminResponse> serve(AdminRequest call) {
        Future<AdminResponse> response = switch (call.route()) {
            case "GET partitions" -> context.read(() -> JsonObject.of("partitions", partitions(call.topic())));
            case "PUT" -> create(call.wholeTopic(), 0);
            case "PUT partitions" -> create(call.wholeTopic(), count(call.body()));
            case "POST partitions" -> grow(call.wholeTopic(), count(call.body()));
            case "DELETE" -> delete(call, /* partitioned= */ false);
            case "DELETE partitions" -> delete(call, /* partitioned= */ true);
            default -> new PolicyRoutes(context).serve(call);
        };
        response = response == null ? new SubscriptionRoutes(context).serve(call) : response;
        return response == null ? notServed() : response;
    }

    private Future<AdminResponse> createNamespace(String group, String policies) {
        return changes.createGroup(group).map(AdminResponse::of).onSuccess(response -> {
            if (response.succeeded()) {
                AdminSettings.inPolicies(policies).forEach(setting -> session.core.reportIgnored(setting, group));
            }
        });
    }

    static String decode(String word) {
        try {
            return QueryStringDecoder.decodeComponent(word);
        } catch (IllegalArgumentException malformed) {
            throw Declined.notAllowed("the path has a malformed escape: encode it as a URL");
        }
    }

    private static Future<AdminResponse> notServed() {
        return Future.succeededFuture(AdminResponse.error(
                AdminResponse.NOT_IMPLEMENTED,
                "Sluice does not serve this call of Pulsar's admin API: use Sluice's own. Its manual lists the calls for"
                        + " topics that work"));
    }

    /** The body is a number, or an object that has it. */
    private static int count(String body) {
        Object value;
        try {
            value = Json.decodeValue(body);
        } catch (DecodeException malformed) {
            value = null;
        }
        if ((value instanceof JsonObject object ? object.getValue("partitions") : value) instanceof Integer count
                && count >= 1
                && count <= Partitions.MAX_COUNT) {
            return count;
        }
        throw Declined.notAllowed("the number of partitions must be 1 to " + Partitions.MAX_COUNT);
    }

    private List<String> partitioned(String namespace) {
        return topics.list(namespace).entrySet().stream()
                .filter(topic -> topic.getValue() > 0)
                .map(topic -> topic.getKey().toString())
                .toList();
    }

    private int partitions(TopicName name) {
        QueueView stream = context.stream(name);
        return name.partition() < 0 ? Topics.partitionsOf(stream) : 0;
    }

    private Future<AdminResponse> delete(AdminRequest call, boolean partitioned) {
        TopicName name = call.wholeTopic();
        topics.requireManage(name);
        if (partitioned != partitions(name) > 0) {
            return Future.succeededFuture(AdminResponse.error(
                    AdminResponse.CONFLICT,
                    name
                            + (partitioned
                                    ? " has no partitions: delete it as a topic"
                                    : " has partitions: delete it as a partitioned topic")));
        }
        Future<?> unused = call.isForced()
                ? Future.succeededFuture()
                : context.survey(name).map(partitions -> {
                    if (partitions.stream()
                            .flatMap(partition -> partition.subscriptions().stream())
                            .anyMatch(subscription -> subscription.consumers() > 0)) {
                        throw Declined.notAllowed("the topic has consumers: close them, or use force");
                    }
                    return partitions;
                });
        return unused.compose(checked -> changes.delete(name.address())).map(AdminResponse::of);
    }

    private Future<AdminResponse> create(TopicName name, int partitions) {
        topics.requireManage(name);
        return topics.create(name, partitions).map(AdminResponse::of);
    }

    private Future<AdminResponse> grow(TopicName name, int count) {
        topics.requireManage(name);
        int present = partitions(name);
        if (present == 0) {
            return Future.succeededFuture(AdminResponse.error(
                    AdminResponse.CONFLICT, "topic " + name + " has no partitions: create a partitioned topic"));
        } else if (count < present) {
            return Future.succeededFuture(AdminResponse.error(
                    AdminResponse.BAD_VALUE, "topic " + name + " has " + present + " partitions: ask for more"));
        }
        return changes.setPartitions(name.address(), count).map(AdminResponse::of);
    }
}
