package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.SubscriptionAdmin;
import io.sluice.tenantmanager.api.SubscriptionAdmin.Partition;
import io.sluice.tenantmanager.api.SubscriptionAdmin.Subscription;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admin calls for the subscriptions of a topic and their backlog. Methods throw {@link Declined}. <em>Confined
 * to:</em> the call's event loop.
 */
record SubscriptionRoutes(AdminContext context) {
    /** Returns null for another route. */
    @Nullable
    Future<AdminResponse> serve(AdminRequest call) {
        return switch (call.route()) {
            case "GET subscriptions" -> list(call.topic());
            case "GET stats" -> stats(call, /* partitioned= */ false);
            case "GET partitioned-stats" -> stats(call, /* partitioned= */ true);
            case "PUT subscription/*" -> create(call);
            case "DELETE subscription/*" -> delete(call);
            case "POST subscription/*/skip_all" -> skipAll(call);
            case "POST subscription/*/resetcursor" -> seek(call, positionIn(call, /* required= */ true));
            case "POST subscription/*/resetcursor/*" ->
                seek(
                        call,
                        StartPosition.time(
                                AdminRequest.number("the time", call.words().get(3), 0)));
            default -> null;
        };
    }

    private SubscriptionAdmin admin() {
        return context.loop().node.admin().subscriptions();
    }

    private SubscriptionNames names() {
        return new SubscriptionNames(context.topics(), context.changes());
    }

    /** Pulsar's clients encode the name of a subscription twice. */
    private static String clientNameIn(AdminRequest call) {
        return AdminRoutes.decode(call.words().get(1));
    }

    private static String nameIn(AdminRequest call) {
        return SubscriptionOpening.nameOf(clientNameIn(call));
    }

    private static Stream<Subscription> named(String name, List<Partition> partitions) {
        return partitions.stream()
                .flatMap(each -> each.subscriptions().stream())
                .filter(each -> each.name().equals(name));
    }

    private Future<AdminResponse> list(TopicName topic) {
        QueueView stream = context.stream(topic);
        return context.survey(topic)
                .map(partitions -> AdminResponse.json(
                        TopicStats.subscriptions(stream, partitions).fieldNames()));
    }

    private Future<AdminResponse> stats(AdminRequest call, boolean partitioned) {
        TopicName topic = call.topic();
        QueueView stream = context.stream(topic);
        if (partitioned != (topic.partition() < 0 && Topics.partitionsOf(stream) > 0)) {
            throw context.topics()
                    .missing(
                            partitioned
                                    ? topic + " has no partitions: ask for its stats"
                                    : topic + " has partitions: ask for its partitioned-stats, or for one partition");
        }
        return context.survey(topic).map(partitions -> {
            JsonObject stats = TopicStats.of(stream, partitions);
            if (partitioned) {
                JsonObject each = new JsonObject();
                boolean wantsEach = !call.parameter("perPartition").equalsIgnoreCase("false");
                for (int at = 0; wantsEach && at < partitions.size(); at++) {
                    each.put(topic.inPartition(at).toString(), TopicStats.of(stream, List.of(partitions.get(at))));
                }
                stats.put("metadata", JsonObject.of("partitions", partitions.size()))
                        .put("partitions", each);
            }
            return AdminResponse.json(stats);
        });
    }

    /** The body is a message id. Those of the earliest and the latest message fit all partitions. */
    private StartPosition positionIn(AdminRequest call, boolean required) {
        Object json = call.json();
        if (json == null && !required) {
            return StartPosition.LATEST;
        }
        JsonObject id = json instanceof JsonObject given ? given : JsonObject.of();
        if (Long.valueOf(Long.MAX_VALUE).equals(id.getValue("ledgerId"))) {
            return StartPosition.LATEST;
        }
        long ledger = AdminRequest.number("ledgerId", id.getValue("ledgerId"), -1);
        long entry = AdminRequest.number("entryId", id.getValue("entryId"), -1);
        long index = AdminRequest.number("batchIndex", id.getValue("batchIndex", -1), -1);
        if (ledger < 0) {
            return StartPosition.EARLIEST;
        } else if (call.topic().partition() < 0 && Topics.partitionsOf(context.stream(call.topic())) > 0) {
            throw Declined.notAllowed("each partition has its own message ids: name one partition, or give a time");
        }
        context.stream(call.topic());
        long next = entry + Math.max(0, index) + (Boolean.TRUE.equals(id.getValue("excluded")) ? 1 : 0);
        return new MessageId(ledger, next, 0)
                .startIn(context.topics().get(call.topic()).ledger());
    }

    /** Also creates a missing topic, as a consumer does. A repeat completes a call that has missed partitions. */
    private Future<AdminResponse> create(AdminRequest call) {
        TopicName topic = call.topic();
        Topics topics = context.topics();
        String name = nameIn(call);
        topics.requireConsume(topic);
        Future<?> exists = topics.queue(topic.address()) == null ? topics.getOrCreate(topic) : Future.succeededFuture();
        return exists.compose(found -> context.survey(topic)).compose(partitions -> {
            if (named(name, partitions).count() == partitions.size()) {
                return Future.succeededFuture(AdminResponse.error(
                        AdminResponse.CONFLICT, "the subscription exists already: use it, or delete it first"));
            }
            SubscriptionSpec spec = new SubscriptionSpec(name, "", /* durable= */ true)
                    .withStart(positionIn(call, /* required= */ false));
            List<TopicName> all = topic.partition() >= 0
                    ? List.of(topic)
                    : topic.partitions(Topics.partitionsOf(context.stream(topic)));
            Future<Void> last = Future.succeededFuture();
            for (int at = 0; at < partitions.size(); at++) {
                Topic partition = topics.get(all.get(at));
                if (named(name, List.of(partitions.get(at))).findAny().isEmpty()) {
                    last = last.compose(done -> SubscriptionOpening.touch(context.session(), partition, spec));
                }
            }
            return last.compose(done -> names().keep(topic, clientNameIn(call)))
                    .map(AdminResponse.of(Verdict.ADMITTED));
        });
    }

    private Future<AdminResponse> delete(AdminRequest call) {
        String name = nameIn(call);
        context.topics().requireManage(call.topic());
        QueueAddress stream = context.address(call.topic());
        return context.survey(call.topic())
                .compose(partitions -> {
                    if (!call.isForced() && named(name, partitions).anyMatch(each -> each.consumers() > 0)) {
                        throw Declined.notAllowed("the subscription has consumers: close them, or use force");
                    }
                    return context.changes()
                            .run(stream, () -> admin().delete(context.session().caller(), stream, name));
                })
                .map(AdminResponse::of);
    }

    /** Delayed messages wait for all subscriptions together, in the first partition, so they stay. */
    private Future<AdminResponse> skipAll(AdminRequest call) {
        return seek(call, StartPosition.LATEST)
                .compose(response -> response.succeeded()
                        ? context.survey(call.topic().inPartition(-1))
                                .onSuccess(partitions -> {
                                    if (partitions.stream().anyMatch(each -> each.scheduled() > 0)) {
                                        context.report("skipAllMessages beside delayed messages", call.topic());
                                    }
                                })
                                .transform(surveyed -> Future.succeededFuture(response))
                        : Future.succeededFuture(response));
    }

    private Future<AdminResponse> seek(AdminRequest call, StartPosition to) {
        String name = nameIn(call);
        context.topics().requireManage(call.topic());
        QueueAddress stream = context.address(call.topic());
        return context.changes()
                .run(stream, () -> admin().seek(context.session().caller(), stream, name, to))
                .map(AdminResponse::of);
    }
}
