package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.message.StoredForm;
import io.sluice.gatewaysqs.queue.QueueAttributes;
import io.sluice.gatewaysqs.queue.QueueNames;
import io.sluice.gatewaysqs.queue.QueueSettings;
import io.sluice.gatewaysqs.queue.ShownEncryption;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A request whose client is known, with all that serving it needs.
 *
 * <p>Its parameters can take megabytes, and are charged to nobody. A send, receive or settlement that waits keeps the
 * {@link Reply} only.
 *
 * @param session over which the request is served
 * @param accessKeyId public part of the key that signed it
 * @param tenant as it is now
 * @param region that the client believes to be in
 * @param base scheme and host of queue URLs
 * @param encryption which encryption the client sees in the attributes of queues
 * @param traceHeader of the whole request, for messages that have none of their own; or empty
 */
record SqsRequest(
        Action action,
        Parameters parameters,
        Reply reply,
        KeySession session,
        QueueAdmin.Caller caller,
        String accessKeyId,
        TenantView tenant,
        QueueNames names,
        String region,
        String base,
        ShownEncryption encryption,
        String traceHeader) {
    /** A queue that exists. */
    record Found(QueueAddress address, QueueView view) {
        QueueSettings settings() {
            return QueueAttributes.settings(address.queue(), view);
        }
    }

    /** The queue that the parameter {@code QueueUrl} names; the parameters have a fault where there is none. */
    @Nullable
    Found queue() {
        String url = parameters.required("QueueUrl");
        return find(url.isEmpty() ? null : names.ofUrl(url));
    }

    /** The queue at that address; the parameters have a fault where there is none. */
    @Nullable
    Found find(@Nullable QueueAddress address) {
        QueueView view = address == null ? null : view(address);
        if (address == null || view == null) {
            parameters.fail(Fault.noQueue());
            return null;
        }
        if (!QueueAttributes.isSound(address.queue(), view)) {
            parameters.fail(new Fault(
                    Fault.Code.UNSUPPORTED_OPERATION,
                    "A queue whose name ends with .fifo needs orderByKey=true and dedupeHeader="
                            + StoredForm.DEDUPLICATION_HEADER + "."));
        }
        return new Found(address, view);
    }

    @Nullable
    QueueView view(QueueAddress address) {
        return tenant.queuesOf(address.group()).get(address.queue());
    }

    QueueAttributes attributes() {
        return new QueueAttributes(names, region, this::view);
    }

    /** Refuses the request if its parameters have a fault. */
    boolean isRefused() {
        Fault fault = parameters.fault();
        if (fault != null) {
            reply.refuse(fault);
        }
        return fault != null;
    }

    void answer(JsonObject result) {
        reply.answer(action, result);
    }
}
