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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The calls of Pulsar's admin API with which applications list and create their topics. Methods throw {@link Declined}.
 * <em>Confined to:</em> the call's event loop.
 */
final class AdminRoutes {
    private final PulsarLoop loop;
    private final AdapterSession session;
    private final Topics topics;
    private final QueueChanges changes;

    AdminRoutes(PulsarLoop loop, AdapterSession session) {
        this.loop = loop;
        this.session = session;
        this.topics = new Topics(loop, session);
        this.changes = new QueueChanges(loop, session);
    }

    /** @param path after {@code /admin/v2/}, not decoded */
    Future<AdminResponse> serve(String method, String path, String body) {
        List<String> words = Stream.of(path.split("/")).map(AdminRoutes::decode).toList();
        if (words.size() < 3 || words.size() > 5) {
            return notServed();
        }
        String namespace = TopicName.namespace(words.get(1) + "/" + words.get(2));
        String route = method + " " + words.get(0) + (words.size() > 3 ? "/*" : "")
                + (words.size() > 4 ? "/" + words.get(4) : "");
        boolean listsPartitioned = words.size() == 4 && words.get(3).equals("partitioned");
        return switch (route) {
            case "PUT namespaces" -> createNamespace(TopicName.groupOf(namespace), body);
            case "GET persistent" -> read(() -> topics.listPartitions(namespace));
            case "GET persistent/*" -> listsPartitioned ? read(() -> partitioned(namespace)) : notServed();
            case "GET non-persistent" -> read(List::of);
            case "GET non-persistent/*" -> listsPartitioned ? read(List::of) : notServed();
            case "GET persistent/*/partitions" -> read(() -> JsonObject.of("partitions", partitions(topic(words))));
            case "PUT persistent/*" -> create(topic(words), 0);
            case "PUT persistent/*/partitions" -> create(topic(words), count(body));
            case "POST persistent/*/partitions" -> grow(topic(words), count(body));
            default -> notServed();
        };
    }

    private Future<AdminResponse> createNamespace(String group, String policies) {
        return changes.createGroup(group).map(AdminResponse::of).onSuccess(response -> {
            if (response.succeeded()) {
                AdminSettings.inPolicies(policies).forEach(setting -> session.core.reportIgnored(setting, group));
            }
        });
    }

    private static String decode(String word) {
        try {
            return QueryStringDecoder.decodeComponent(word);
        } catch (IllegalArgumentException malformed) {
            throw Declined.notAllowed("the path has a malformed escape: encode it as a URL");
        }
    }

    private static Future<AdminResponse> notServed() {
        return Future.succeededFuture(AdminResponse.error(
                AdminResponse.NOT_IMPLEMENTED,
                "Of Pulsar's admin API, Sluice only lists and creates topics, and adds partitions: use Sluice's"
                        + " admin API"));
    }

    private static TopicName topic(List<String> words) {
        TopicName name = TopicName.parse("persistent://" + String.join("/", words.subList(1, 4)));
        if (name.partition() >= 0) {
            throw Declined.notAllowed("the name is that of a partition: leave out its suffix");
        }
        return name;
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

    private Future<AdminResponse> read(Supplier<Object> value) {
        return session.requests
                .administer(() -> Future.succeededFuture(loop.node.admin().admitList(session.caller())))
                .map(admitted -> AdminResponse.json(value.get()));
    }

    private List<String> partitioned(String namespace) {
        return topics.list(namespace).entrySet().stream()
                .filter(topic -> topic.getValue() > 0)
                .map(topic -> topic.getKey().toString())
                .toList();
    }

    private int partitions(TopicName name) {
        topics.requireAny(name);
        QueueView stream = topics.queue(name.address());
        if (stream == null || !Topics.isStream(stream)) {
            throw topics.missing("there is no stream " + name.address() + ": create it");
        }
        return Topics.partitionsOf(stream);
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
