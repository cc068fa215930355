package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** The queue group in which a connection works, and its key. @param name as the client wrote it */
record VirtualHost(String name, String group, QueueAdmin.Caller caller, Directory directory) {
    private static final String COUNT_ALL_REJECTS = "sluice.countAllRejects";

    /** As the gateway names the queue. */
    String address(String queue) {
        return group + "/" + MappedNames.queue(queue);
    }

    /** Null for a queue that is local or missing. */
    @Nullable
    QueueView defined(String queue) {
        return directory.queuesOf(caller.key().tenantId(), group).get(MappedNames.queue(queue));
    }

    boolean hasPartitions(String queue) {
        QueueView view = defined(queue);
        return view != null && view.partitions() > 1;
    }

    boolean isStream(String queue) {
        QueueView view = defined(queue);
        return view != null && view.options().get(QueueOption.FORM) == GroupForm.STREAM;
    }

    /** Whether a queue tells how often a message was returned, as quorum queues do. */
    static boolean tellsCounts(QueueOptions options) {
        return options.get(QueueOption.MAX_DELIVERIES) < RabbitArguments.NO_DELIVERY_LIMIT
                || !options.get(QueueOption.POISON).equals("stay");
    }

    /** Whether a message may fail each time that it returns, also with a closed channel. Its shard decides that. */
    boolean countsReturns(String queue) {
        return !isStream(queue) && FormatFeature.SUSPECT_TRIALS.isIn(directory.version());
    }

    /** Whether the shards know failures that do not use up a message's attempts. */
    boolean excusesFailures() {
        return FormatFeature.EXCUSED_FAILURES.isIn(directory.version());
    }

    /** Whether rejects around a cancel are excused. A label of the queue turns that off. */
    boolean excusesRejects(String queue) {
        QueueView view = defined(queue);
        return excusesFailures()
                && (view == null || !Boolean.parseBoolean(view.labels().get(COUNT_ALL_REJECTS)));
    }

    /** Of a message that returns although the client has not rejected it. */
    TagOutcome outcomeOfReturn(String queue) {
        return countsReturns(queue) ? TagOutcome.REQUEUE : TagOutcome.RELEASE;
    }

    String describe(String queue) {
        return "queue '" + queue + "' in vhost '" + name + "'";
    }

    ReplyException missing(String queue) {
        return ReplyCode.NOT_FOUND.because("no " + describe(queue));
    }

    ReplyException locked(String queue) {
        return ReplyCode.RESOURCE_LOCKED.because("cannot obtain exclusive access to locked " + describe(queue)
                + ": another connection owns it, or it was declared with another exclusive flag");
    }

    /** Gives the refusals of a request about a queue the codes and words that clients look for. */
    <T> Future<T> about(String queue, Future<T> response) {
        return response.recover(Refusal.on(ErrorCode.NOT_FOUND, () -> Future.failedFuture(missing(queue))))
                .recover(Refusal.on(ErrorCode.CONFLICT, () -> Future.failedFuture(locked(queue))));
    }
}
