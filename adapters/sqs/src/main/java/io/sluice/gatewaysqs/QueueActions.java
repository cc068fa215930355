package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.SqsRequest.Found;
import io.sluice.gatewaysqs.queue.QueueAttributes;
import io.sluice.gatewaysqs.queue.Tags;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes, finds, lists, empties and deletes queues. Safe for any thread. */
final class QueueActions {
    static final String CREATED = QueueAttributes.label("CreatedTimestamp");
    static final String MODIFIED = QueueAttributes.label("LastModifiedTimestamp");
    private static final int PAGE = 1_000;

    private final Directory directory;
    private final QueueAdmin admin;
    private final LongSupplier nowMs;

    QueueActions(Directory directory, QueueAdmin admin, LongSupplier nowMs) {
        this.directory = directory;
        this.admin = admin;
        this.nowMs = nowMs;
    }

    void find(SqsRequest request) {
        Parameters parameters = request.parameters();
        String name = parameters.required("QueueName");
        String owner = parameters.text("QueueOwnerAWSAccountId", request.names().account());
        boolean own = owner.equals(request.names().account());
        Found queue = name.isEmpty() ? null : request.find(own ? request.names().ofName(name) : null);
        if (!request.isRefused() && queue != null) {
            answerUrl(request, queue.address());
        }
    }

    private static void answerUrl(SqsRequest request, QueueAddress queue) {
        request.answer(new JsonObject().put("QueueUrl", request.names().url(request.base(), queue)));
    }

    void create(SqsRequest request) {
        Parameters parameters = request.parameters();
        String name = parameters.required("QueueName");
        Map<String, String> attributes = parameters.map("Attributes");
        Map<String, String> tags = parameters.map(parameters.has("tags") ? "tags" : "Tags");
        QueueAddress queue = request.names().ofName(name);
        if (queue == null || !name.matches("[A-Za-z0-9_-]{1,80}(\\.fifo)?")) {
            parameters.fail(Fault.invalid(
                    "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length"));
        }
        parameters.check(Tags.check(name, Map.of(), tags));
        if (request.isRefused() || queue == null) {
            return;
        }
        QueueView present = request.view(queue);
        if (present != null) {
            answerExisting(request, queue, present, attributes);
            return;
        }
        Checked<Settings> settings = request.attributes().forNew(queue, attributes);
        if (settings.fault() != null) {
            request.reply().refuse(settings.fault());
            return;
        }
        if (QueueAttributes.isFifo(queue.queue()) && FormatFeature.FIFO_RULE.isIn(directory.version())) {
            settings.get().options().put(QueueOption.FIFO_RULE.label(), "sqs");
        }
        String seconds = seconds();
        settings.get().labels().put(CREATED, seconds);
        settings.get().labels().put(MODIFIED, seconds);
        settings.get().labels().putAll(tags);
        admin.create(request.caller(), queue, settings.get())
                .onFailure(failure -> request.reply().refuse(unavailable()))
                .onSuccess(verdict -> {
                    if (!(verdict instanceof Verdict.Refused refused)) {
                        answerUrl(request, queue);
                    } else if (refused.code() == ErrorCode.ALREADY_EXISTS) {
                        answerRival(request, queue, attributes);
                    } else {
                        refuse(request, refused);
                    }
                });
    }

    /** Another client made the queue just now, as when all instances of an application start at once. */
    private void answerRival(SqsRequest request, QueueAddress queue, Map<String, String> attributes) {
        QueueView present = directory.queue(request.tenant().tenantId(), queue);
        if (present == null) {
            // It is not in force yet. SDKs ask again.
            request.reply().refuse(unavailable());
        } else {
            answerExisting(request, queue, present, attributes);
        }
    }

    private static void answerExisting(
            SqsRequest request, QueueAddress queue, QueueView present, Map<String, String> attributes) {
        Fault differs = request.attributes().compare(queue, present, attributes);
        if (differs == null) {
            answerUrl(request, queue);
        } else {
            request.reply().refuse(differs);
        }
    }

    private String seconds() {
        return Long.toString(nowMs.getAsLong() / 1_000);
    }

    /** Queues that send their dead letters there keep them from now on: clients delete queues in any order. */
    void delete(SqsRequest request) {
        Found queue = request.queue();
        if (request.isRefused() || queue == null) {
            return;
        }
        Future<Verdict> done = Future.succeededFuture(Verdict.ADMITTED);
        for (QueueAddress source : sources(request, queue.address())) {
            done = unlessRefused(
                    done, () -> admin.change(request.caller(), source, QueueAttributes.withoutDeadLetters()));
        }
        done = unlessRefused(done, () -> admin.delete(request.caller(), queue.address()));
        whenDone(request, done, () -> request.answer(new JsonObject()));
    }

    /** One change after another. */
    private static Future<Verdict> unlessRefused(Future<Verdict> before, Supplier<Future<Verdict>> next) {
        return before.compose(
                verdict -> verdict instanceof Verdict.Refused ? Future.succeededFuture(verdict) : next.get());
    }

    /** Queues that send their dead letters there. */
    static List<QueueAddress> sources(SqsRequest request, QueueAddress letters) {
        return Stream.ofNullable(request.tenant().groups().get(letters.group()))
                .flatMap(QueueActions::addresses)
                .filter(queue -> isSource(request, queue, letters))
                .toList();
    }

    private static boolean isSource(SqsRequest request, QueueAddress queue, QueueAddress letters) {
        QueueView view = request.view(queue);
        return queue.group().equals(letters.group())
                && view != null
                && view.options().get(QueueOption.DEAD_LETTER_QUEUE).equals(letters.queue());
    }

    void purge(SqsRequest request) {
        Found queue = request.queue();
        if (!request.isRefused() && queue != null) {
            whenDone(request, admin.purge(request.caller(), queue.address()), () -> request.answer(new JsonObject()));
        }
    }

    /** Changes options and labels of a queue. */
    void change(SqsRequest request, Found queue, Settings settings) {
        // With a new time, a repeated request would be a change, and displace an audit record.
        if (!queue.view().labels().containsKey(MODIFIED) || differs(queue.view(), settings)) {
            settings.labels().put(MODIFIED, seconds());
        }
        whenDone(
                request,
                admin.change(request.caller(), queue.address(), settings),
                () -> request.answer(new JsonObject()));
    }

    private static boolean differs(QueueView queue, Settings settings) {
        try {
            return !queue.options().with(settings.options()).equals(queue.options())
                    || settings.labels().entrySet().stream()
                            .anyMatch(label -> !Objects.equals(
                                    label.getValue(), queue.labels().get(label.getKey())));
        } catch (IllegalArgumentException invalid) {
            // The change is refused with its reason.
            return true;
        }
    }

    /** Refuses the request where the change is refused. */
    static void whenDone(SqsRequest request, Future<Verdict> change, Runnable response) {
        change.onSuccess(verdict -> {
                    if (verdict instanceof Verdict.Refused refused) {
                        refuse(request, refused);
                    } else {
                        response.run();
                    }
                })
                .onFailure(failure -> request.reply().refuse(unavailable()));
    }

    private static void refuse(SqsRequest request, Verdict.Refused refused) {
        request.reply().refuse(fault(request, refused), (int) refused.retryAfterMs());
    }

    private static Fault fault(SqsRequest request, Verdict.Refused refused) {
        if (refused.code() == ErrorCode.NOT_FOUND && request.action() == Action.CREATE_QUEUE) {
            // There is no such queue group.
            return Fault.invalid(refused.message());
        }
        if (refused.code() == ErrorCode.CONFLICT) {
            return new Fault(Code.QUEUE_NAME_EXISTS, refused.message());
        }
        return refused.code() == ErrorCode.ALREADY_EXISTS
                ? new Fault(Code.UNSUPPORTED_OPERATION, refused.message())
                : Fault.of(refused.code(), refused.message());
    }

    static Fault unavailable() {
        return new Fault(Code.SERVICE_UNAVAILABLE, "The queue's shard does not respond now: try again.");
    }

    void list(SqsRequest request) {
        String prefix = request.parameters().text("QueueNamePrefix", "");
        list(request, "QueueUrls", queue -> request.names().name(queue).startsWith(prefix));
    }

    void listSources(SqsRequest request) {
        Found letters = request.queue();
        if (letters == null) {
            request.isRefused();
            return;
        }
        list(request, "queueUrls", queue -> isSource(request, queue, letters.address()));
    }

    /** A page of the queues that the key has anything to do with, by name. */
    private void list(SqsRequest request, String field, Predicate<QueueAddress> wanted) {
        Parameters parameters = request.parameters();
        int max = parameters.number("MaxResults", PAGE, 1, PAGE);
        String after = new String(parameters.bytes("NextToken"), StandardCharsets.UTF_8);
        if (request.isRefused()) {
            return;
        }
        if (admin.admitList(request.caller()) instanceof Verdict.Refused refused) {
            refuse(request, refused);
            return;
        }
        List<QueueAddress> found = request.tenant()
                .homeGroups()
                .flatMap(QueueActions::addresses)
                .filter(queue -> maySee(request, queue) && wanted.test(queue))
                .filter(queue -> request.names().name(queue).compareTo(after) > 0)
                .sorted(Comparator.comparing(request.names()::name))
                .limit(max + 1L)
                .toList();
        JsonArray urls = new JsonArray();
        found.stream().limit(max).forEach(queue -> urls.add(request.names().url(request.base(), queue)));
        JsonObject result = new JsonObject();
        if (!urls.isEmpty()) {
            result.put(field, urls);
        }
        if (found.size() > max && parameters.has("MaxResults")) {
            String last = request.names().name(found.get(max - 1));
            result.put("NextToken", Base64.getEncoder().encodeToString(last.getBytes(StandardCharsets.UTF_8)));
        }
        request.answer(result);
    }

    private static Stream<QueueAddress> addresses(GroupView group) {
        return group.queues().keySet().stream().map(queue -> new QueueAddress(group.name(), queue));
    }

    private static boolean maySee(SqsRequest request, QueueAddress queue) {
        Permissions permissions = request.caller().key().permissions();
        return permissions.mayPublish(queue.group(), queue.queue())
                || permissions.mayConsume(queue.group(), queue.queue())
                || permissions.mayManage(queue.group(), queue.queue());
    }
}
