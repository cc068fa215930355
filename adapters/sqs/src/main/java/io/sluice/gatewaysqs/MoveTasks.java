package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.SqsRequest.Found;
import io.sluice.gatewaysqs.queue.TaskHandle;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.RedriveState;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueAdmin.Redrive;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tasks that send the messages of dead-letter queues back. Safe for any thread. */
final class MoveTasks {
    private static final String SOURCE = "SourceArn";
    private static final String DESTINATION = "DestinationArn";
    private static final String RATE = "MaxNumberOfMessagesPerSecond";
    private static final String MOVED = "ApproximateNumberOfMessagesMoved";
    private static final int MAX_PER_SECOND = 500;
    private static final int MAX_RESULTS = 10;

    private static final Fault RUNNING = Fault.invalid(
            "There is already a task running. Only one active task is allowed for a source queue arn at a given time.");

    private final QueueAdmin admin;

    MoveTasks(QueueAdmin admin) {
        this.admin = admin;
    }

    void start(SqsRequest request) {
        Parameters parameters = request.parameters();
        String to = parameters.text(DESTINATION, "");
        int perSecond = parameters.number(RATE, /* otherwise= */ 0, /* min= */ 1, MAX_PER_SECOND);
        Found source = find(request, SOURCE, parameters.required(SOURCE));
        Found target = to.isEmpty() ? null : find(request, DESTINATION, to);
        if (source != null && QueueActions.sources(request, source.address()).isEmpty()) {
            parameters.fail(Fault.invalid("Source queue must be configured as a Dead Letter Queue."));
        }
        String problem = source == null || target == null ? null : problem(source, target);
        if (problem != null) {
            parameters.fail(Fault.invalid(DESTINATION, to, problem));
        }
        if (request.isRefused() || source == null) {
            return;
        }
        String queue = target == null ? "" : target.address().queue();
        admin.redrive(request.caller(), source.address(), queue, perSecond)
                .onFailure(failure -> request.reply().refuse(QueueActions.unavailable()))
                .onSuccess(verdict -> {
                    if (verdict instanceof Verdict.Refused refused && refused.code() == ErrorCode.ALREADY_EXISTS) {
                        request.reply().refuse(RUNNING);
                    } else {
                        QueueActions.whenDone(
                                request, Future.succeededFuture(verdict), () -> answerHandle(request, source));
                    }
                });
    }

    /** Why messages cannot move between these queues, or null. */
    private static @Nullable String problem(Found source, Found target) {
        if (!target.address().group().equals(source.address().group())) {
            return "Both queues must be in the same queue group.";
        }
        if (target.address().equals(source.address())) {
            return "The destination must be another queue than the source.";
        }
        return target.settings().fifo() == source.settings().fifo()
                ? null
                : "Both queues must be of the same type, standard or FIFO.";
    }

    private void answerHandle(SqsRequest request, Found source) {
        withLast(
                request,
                source,
                task -> request.answer(new JsonObject().put("TaskHandle", handle(request, source, task))));
    }

    private static String handle(SqsRequest request, Found source, @Nullable Redrive task) {
        return new TaskHandle(arn(request, source.address()), task == null ? 0 : task.startedMs()).encode();
    }

    private static String arn(SqsRequest request, QueueAddress queue) {
        return request.names().arn(request.region(), queue);
    }

    /** The parameters have a fault where there is no such queue. */
    private static @Nullable Found find(SqsRequest request, String parameter, String arn) {
        QueueAddress address = request.names().ofArn(arn);
        if (address == null || request.view(address) == null) {
            request.parameters()
                    .fail(new Fault(
                            Code.RESOURCE_NOT_FOUND,
                            "The resource that you specified for the " + parameter + " parameter doesn't exist."));
            return null;
        }
        return request.find(address);
    }

    /** @param then given the task that the queue had last, or null */
    private void withLast(SqsRequest request, Found queue, Consumer<@Nullable Redrive> then) {
        admin.lastRedrive(request.caller(), queue.address())
                .onFailure(failure -> request.reply().refuse(QueueActions.unavailable()))
                .onSuccess(last -> QueueActions.whenDone(
                        request, Future.succeededFuture(last.verdict()), () -> then.accept(last.redrive())));
    }

    /** A queue remembers its last task only. */
    void list(SqsRequest request) {
        Found source = find(request, SOURCE, request.parameters().required(SOURCE));
        int unused = request.parameters().number("MaxResults", /* otherwise= */ 1, /* min= */ 1, MAX_RESULTS);
        if (!request.isRefused() && source != null) {
            withLast(request, source, task -> {
                JsonObject result = new JsonObject();
                request.answer(
                        task == null ? result : result.put("Results", JsonArray.of(show(request, source, task))));
            });
        }
    }

    private static JsonObject show(SqsRequest request, Found source, Redrive task) {
        JsonObject shown = new JsonObject()
                .put("Status", status(task))
                .put(SOURCE, arn(request, source.address()))
                .put(MOVED, task.moved())
                .put("ApproximateNumberOfMessagesToMove", task.messages())
                .put("StartedTimestamp", task.startedMs());
        if (task.state() == RedriveState.RUNNING) {
            shown.put("TaskHandle", handle(request, source, task));
        }
        QueueAddress target =
                task.to().isEmpty() ? null : new QueueAddress(source.address().group(), task.to());
        if (hasFailed(task) && target != null && request.view(target) == null) {
            shown.put("FailureReason", "AWS.SimpleQueueService.NonExistentQueue");
        } else if (hasFailed(task)) {
            shown.put(
                    "FailureReason",
                    (task.messages() - task.moved()) + " messages were not moved: they have no destination, or they"
                            + " left the queue meanwhile. Start a task with a DestinationArn for those that remain.");
        }
        if (target != null) {
            shown.put(DESTINATION, arn(request, target));
        }
        return task.perSecond() == 0 ? shown : shown.put(RATE, task.perSecond());
    }

    private static boolean hasFailed(Redrive task) {
        return task.state() == RedriveState.ENDED && task.moved() < task.messages();
    }

    private static String status(Redrive task) {
        return switch (task.state()) {
            case RUNNING -> "RUNNING";
            case ENDED -> hasFailed(task) ? "FAILED" : "COMPLETED";
            case STOPPED -> "CANCELLED";
        };
    }

    void cancel(SqsRequest request) {
        TaskHandle handle = TaskHandle.decode(request.parameters().required("TaskHandle"));
        if (handle == null) {
            request.parameters().fail(Fault.invalid("Value for parameter TaskHandle is invalid."));
        }
        Found source = handle == null ? null : find(request, SOURCE, handle.sourceArn());
        if (request.isRefused() || source == null || handle == null) {
            return;
        }
        withLast(request, source, task -> {
            if (task == null || task.startedMs() != handle.startedMs()) {
                request.reply().refuse(new Fault(Code.RESOURCE_NOT_FOUND, "Task does not exist."));
            } else {
                QueueActions.whenDone(
                        request,
                        admin.stopRedrive(request.caller(), source.address()),
                        () -> answerMoved(request, source));
            }
        });
    }

    private void answerMoved(SqsRequest request, Found source) {
        withLast(request, source, task -> request.answer(new JsonObject().put(MOVED, task == null ? 0 : task.moved())));
    }
}
