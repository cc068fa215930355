package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.SqsRequest.Found;
import io.sluice.gatewaysqs.queue.AccessPolicy;
import io.sluice.gatewaysqs.queue.QueueAttributes;
import io.sluice.gatewaysqs.queue.Tags;
import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Attributes, tags and permissions of queues. Safe for any thread. */
final class QueueSetup {
    private static final String ALL = "All";
    private static final String READY = "ApproximateNumberOfMessages";
    private static final String UNACKED = "ApproximateNumberOfMessagesNotVisible";
    private static final String DELAYED = "ApproximateNumberOfMessagesDelayed";
    private static final String POLICY = "Policy";
    /** Those that a queue need not have. */
    private static final Set<String> OPTIONAL = Set.of(
            POLICY,
            "RedrivePolicy",
            "RedriveAllowPolicy",
            "KmsMasterKeyId",
            "KmsDataKeyReusePeriodSeconds",
            "FifoQueue",
            "ContentBasedDeduplication",
            "DeduplicationScope",
            "FifoThroughputLimit");

    private final QueueAdmin admin;
    private final QueueActions queues;

    QueueSetup(QueueAdmin admin, QueueActions queues) {
        this.admin = admin;
        this.queues = queues;
    }

    void getAttributes(SqsRequest request) {
        Found queue = request.queue();
        List<String> wanted = request.parameters().texts("AttributeNames");
        if (request.isRefused() || queue == null) {
            return;
        }
        boolean counts = wanted.stream().anyMatch(Set.of(ALL, READY, UNACKED, DELAYED)::contains);
        if (!counts) {
            show(request, attributes(request, queue), wanted);
            return;
        }
        admin.count(request.caller(), queue.address())
                .onFailure(failure -> request.reply().refuse(QueueActions.unavailable()))
                .onSuccess(count -> {
                    if (count.verdict() instanceof Verdict.Refused refused) {
                        request.reply()
                                .refuse(Fault.of(refused.code(), refused.message()), (int) refused.retryAfterMs());
                        return;
                    }
                    Map<String, String> present = attributes(request, queue);
                    present.put(READY, Long.toString(count.ready()));
                    present.put(UNACKED, Long.toString(count.unacked()));
                    present.put(DELAYED, Long.toString(count.delayed()));
                    show(request, present, wanted);
                });
    }

    private static void show(SqsRequest request, Map<String, String> present, List<String> wanted) {
        JsonObject shown = new JsonObject();
        present.forEach((name, value) -> {
            if (wanted.contains(ALL) || wanted.contains(name)) {
                shown.put(name, value);
            }
        });
        for (String name : wanted) {
            if (!name.equals(ALL) && !present.containsKey(name) && !OPTIONAL.contains(name)) {
                request.parameters().fail(new Fault(Code.INVALID_ATTRIBUTE_NAME, "Unknown Attribute " + name + "."));
            }
        }
        if (!request.isRefused()) {
            request.answer(shown.isEmpty() ? shown : new JsonObject().put("Attributes", shown));
        }
    }

    private static Map<String, String> attributes(SqsRequest request, Found queue) {
        Map<String, String> present = new LinkedHashMap<>(request.attributes().read(queue.address(), queue.view()));
        request.encryption().correct(present, queue.view());
        present.put("QueueArn", request.names().arn(request.region(), queue.address()));
        Map<String, String> labels = queue.view().labels();
        present.put("CreatedTimestamp", labels.getOrDefault(QueueActions.CREATED, "0"));
        present.put("LastModifiedTimestamp", labels.getOrDefault(QueueActions.MODIFIED, "0"));
        return present;
    }

    void setAttributes(SqsRequest request) {
        Found queue = request.queue();
        Map<String, String> attributes = request.parameters().map("Attributes");
        if (attributes.isEmpty()) {
            request.parameters().fail(Fault.missing("Attributes"));
        }
        if (request.isRefused() || queue == null) {
            return;
        }
        Checked<Settings> settings = request.attributes().change(queue.address(), attributes);
        if (settings.fault() == null) {
            queues.change(request, queue, settings.get());
        } else {
            request.reply().refuse(settings.fault());
        }
    }

    void listTags(SqsRequest request) {
        Found queue = request.queue();
        if (request.isRefused() || queue == null) {
            return;
        }
        JsonObject tags = new JsonObject();
        queue.view().labels().forEach((name, value) -> {
            if (QueueAttributes.isTag(name)) {
                tags.put(name, value);
            }
        });
        request.answer(tags.isEmpty() ? tags : new JsonObject().put("Tags", tags));
    }

    void tag(SqsRequest request) {
        Found queue = request.queue();
        Map<String, String> tags = request.parameters().map("Tags");
        if (tags.isEmpty()) {
            request.parameters().fail(Fault.missing("Tags"));
        }
        if (queue != null) {
            request.parameters()
                    .check(Tags.check(queue.address().queue(), queue.view().labels(), tags));
        }
        changeLabels(request, queue, new HashMap<>(tags));
    }

    void untag(SqsRequest request) {
        Found queue = request.queue();
        Map<String, @Nullable String> removed = new HashMap<>();
        request.parameters().texts("TagKeys").forEach(name -> removed.put(name, null));
        if (removed.isEmpty()) {
            request.parameters().fail(Fault.invalid("Tag keys must be between 1 and 128 characters in length."));
        }
        removed.keySet().removeIf(name -> !QueueAttributes.isTag(name));
        changeLabels(request, queue, removed);
    }

    private void changeLabels(SqsRequest request, @Nullable Found queue, Map<String, @Nullable String> labels) {
        if (!request.isRefused() && queue != null) {
            queues.change(request, queue, new Settings(new HashMap<>(), labels));
        }
    }

    /** Permissions are kept for clients that read them back; what keys may do, the tenant's operator decides. */
    void addPermission(SqsRequest request) {
        Found queue = request.queue();
        String label = request.parameters().required("Label");
        List<String> accounts = request.parameters().texts("AWSAccountIds");
        List<String> actions = request.parameters().texts("Actions");
        if (!request.isRefused() && queue != null) {
            String arn = request.names().arn(request.region(), queue.address());
            setPolicy(request, queue, AccessPolicy.of(policy(queue)).add(label, accounts, actions, arn));
        }
    }

    void removePermission(SqsRequest request) {
        Found queue = request.queue();
        String label = request.parameters().required("Label");
        if (!request.isRefused() && queue != null) {
            setPolicy(request, queue, AccessPolicy.of(policy(queue)).remove(label));
        }
    }

    private static String policy(Found queue) {
        return queue.view().labels().getOrDefault(QueueAttributes.label(POLICY), "");
    }

    private void setPolicy(SqsRequest request, Found queue, Checked<String> policy) {
        if (policy.fault() != null) {
            request.reply().refuse(policy.fault());
            return;
        }
        Map<String, @Nullable String> labels = new HashMap<>();
        labels.put(QueueAttributes.label(POLICY), policy.get().isEmpty() ? null : policy.get());
        queues.change(request, queue, new Settings(new HashMap<>(), labels));
    }
}
