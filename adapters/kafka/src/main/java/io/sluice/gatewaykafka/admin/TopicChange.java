package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.spi.session.QueueCreation;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates, changes or deletes one topic for a Kafka client. A method performs one attempt, which {@link ControlCalls}
 * may retry, so each attempt looks the topic up again. <em>Confined to:</em> the client's event loop.
 */
final class TopicChange {
    private final KafkaClient client;
    private final QueueAdmin admin;
    private final String name;
    private final boolean validateOnly;

    /** The id of the topic that an earlier attempt may have changed. */
    private @Nullable Long triedId;

    TopicChange(KafkaClient client, String name, boolean validateOnly) {
        this.client = client;
        this.admin = client.node().admin();
        this.name = name;
        this.validateOnly = validateOnly;
    }

    /**
     * Queues the change in {@link ControlCalls}. Returns the error at once if the name cannot be that of a topic, or
     * if the API key may not manage the topic.
     */
    Future<AdminOutcome> run(ControlCalls calls, Supplier<Future<AdminOutcome>> attempt) {
        TopicLookup.Found found = find();
        return found.topic() != null || isUnknown(found)
                ? calls.run(client, name, ControlCalls.WAIT_MS, attempt)
                : AdminOutcome.of(found).now();
    }

    /** Reports the settings without effect, unless the change fails or is only validated. Returns the outcome. */
    Future<AdminOutcome> whenStored(Future<AdminOutcome> outcome, Consumer<IgnoredConfigs> report) {
        return outcome.map(result -> {
            if (result.isDone() && !validateOnly) {
                report.accept(new IgnoredConfigs(client, name));
            }
            return result;
        });
    }

    /**
     * Creates the topic, or only validates the settings.
     *
     * @param settings must have the same {@link KafkaNames#MARK} in each attempt, by which a retry recognises the topic
     *     that an earlier attempt has created
     */
    Future<AdminOutcome> create(QueueAdmin.Settings settings) {
        AdminOutcome known = creationOutcome(settings);
        if (!known.isOpen()) {
            return known.now();
        } else if (validateOnly) {
            return admin.check(caller(), address(), settings).map(AdminOutcome::of);
        }
        return creation(settings).create(GroupForm.STREAM).compose(verdict -> {
            AdminOutcome now = creationOutcome(settings);
            if (!now.isOpen() || !(verdict instanceof Verdict.Refused)) {
                return now.now();
            }
            return verdict.isRefusal(ErrorCode.ALREADY_EXISTS)
                    ? unlessDefined(AdminOutcome.of(verdict))
                    : AdminOutcome.of(verdict).now();
        });
    }

    /** Returns the attempt that creates the topic at its first use. */
    Supplier<Future<AdminOutcome>> creationOnUse(QueueAdmin.Settings settings) {
        QueueCreation creation = creation(settings);
        return () -> isUnknown(find())
                ? creation.checkQuota()
                        .compose(quota -> quota instanceof Verdict.Refused
                                ? AdminOutcome.of(quota).now()
                                : create(settings))
                : AdminOutcome.DONE.now();
    }

    private QueueCreation creation(QueueAdmin.Settings settings) {
        return new QueueCreation(client.node().directory(), admin, caller(), address(), settings);
    }

    /**
     * Returns the outcome of the creation according to this node's directory. It is open while the topic is missing,
     * and {@code TOPIC_ALREADY_EXISTS} if the topic has the mark of another request.
     */
    private AdminOutcome creationOutcome(QueueAdmin.Settings settings) {
        TopicLookup.Found found = find();
        KafkaTopic topic = found.topic();
        if (topic == null) {
            return isUnknown(found) ? notReady() : AdminOutcome.of(found);
        }
        return Objects.equals(
                        topic.stream(0).labels().get(KafkaNames.MARK),
                        settings.labels().get(KafkaNames.MARK))
                ? AdminOutcome.DONE
                : new AdminOutcome(KafkaError.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.");
    }

    /** Deletes the topic if it still has the id. Another topic may have taken the name while the call waited. */
    Future<AdminOutcome> delete(long topicId) {
        KafkaTopic now = find().topic();
        return triedId == null && (now == null || now.id() != topicId)
                ? new AdminOutcome(KafkaError.UNKNOWN_TOPIC_ID, "the topic with that id is deleted already").now()
                : delete();
    }

    Future<AdminOutcome> delete() {
        KafkaTopic now = find().topic();
        if (triedId != null && (now == null || now.id() != triedId)) {
            return AdminOutcome.DONE.now();
        }
        return withTopic(topic -> admin.delete(caller(), address()).map(verdict -> {
            if (triedId != null && verdict.isRefusal(ErrorCode.NOT_FOUND)) {
                return AdminOutcome.DONE;
            }
            recordIfUncertain(topic.id(), verdict);
            AdminOutcome outcome = AdminOutcome.of(verdict);
            // For a stream, ALREADY_EXISTS means that its group is being moved, so a retry can succeed.
            return verdict.isRefusal(ErrorCode.ALREADY_EXISTS) ? AdminOutcome.again(outcome.message()) : outcome;
        }));
    }

    /**
     * Raises the number of the topic's partitions to {@code count}.
     *
     * @param assignedCount for how many new partitions the request names brokers; -1 for none
     */
    Future<AdminOutcome> grow(int count, int assignedCount) {
        return withTopic(topic -> {
            int added = count - topic.partitions();
            if (added <= 0) {
                return triedId != null
                        ? AdminOutcome.DONE.now()
                        : new AdminOutcome(
                                        KafkaError.INVALID_PARTITIONS,
                                        "topic '" + name + "' already has " + topic.partitions()
                                                + " partitions: ask for more than that")
                                .now();
            } else if (assignedCount >= 0 && assignedCount != added) {
                return new AdminOutcome(
                                KafkaError.INVALID_REPLICA_ASSIGNMENT,
                                "the request adds " + added + " partitions, but assigns " + assignedCount
                                        + ": leave the assignment out")
                        .now();
            }
            return change(
                    topic.stream(0),
                    new QueueAdmin.Settings(Map.of(QueueOption.PARTITIONS.label(), (long) count), Map.of()));
        });
    }

    Future<AdminOutcome> withTopic(Function<KafkaTopic, Future<AdminOutcome>> attempt) {
        TopicLookup.Found found = find();
        KafkaTopic topic = found.topic();
        if (topic != null) {
            return attempt.apply(topic);
        }
        return isUnknown(found)
                ? unlessDefined(AdminOutcome.of(found))
                : AdminOutcome.of(found).now();
    }

    /**
     * Stores settings that were computed from a definition, and asks for another attempt if that was outdated.
     *
     * @param seen the definition, or null to create the queue
     */
    Future<AdminOutcome> change(@Nullable QueueView seen, QueueAdmin.Settings settings) {
        if (validateOnly) {
            return admin.check(caller(), address(), settings).map(AdminOutcome::of);
        }
        Future<Verdict> stored = seen == null
                ? creation(settings).create(GroupForm.STREAM)
                : admin.changeIf(caller(), address(), seen.version(), settings);
        return stored.map(verdict -> {
            if (seen != null) {
                recordIfUncertain(seen.lastingId(), verdict);
            }
            QueueView now = client.topics().queue(address().queue());
            boolean outdated = now == null || seen == null || now.version() != seen.version();
            AdminOutcome outcome = AdminOutcome.of(verdict);
            return outdated && verdict.isRefusal(ErrorCode.ALREADY_EXISTS)
                    ? AdminOutcome.again(outcome.message())
                    : outcome;
        });
    }

    /**
     * Returns the given outcome if the control shard has no definition of the queue, which an empty change reveals. If
     * it has one, this node's directory lags or the topic is not ready yet, and the outcome calls for a retry.
     */
    private Future<AdminOutcome> unlessDefined(AdminOutcome outcome) {
        return admin.changeIf(caller(), address(), 0, new QueueAdmin.Settings(Map.of(), Map.of()))
                .map(verdict -> {
                    if (verdict.isRefusal(ErrorCode.NOT_FOUND)) {
                        return outcome;
                    }
                    return verdict instanceof Verdict.Refused && !verdict.isRefusal(ErrorCode.ALREADY_EXISTS)
                            ? AdminOutcome.of(verdict)
                            : notReady();
                });
    }

    /** Records the topic's id if the change may have been applied although it has failed. */
    private void recordIfUncertain(long topicId, Verdict verdict) {
        if (verdict.isRefusal(ErrorCode.UNAVAILABLE)) {
            triedId = topicId;
        }
    }

    private AdminOutcome notReady() {
        return AdminOutcome.again("topic '" + name + "' is still being created: send the request again");
    }

    private TopicLookup.Found find() {
        return client.topics().find(name, TopicAccess.MANAGE);
    }

    private QueueAddress address() {
        return new QueueAddress(client.group(), MappedNames.queue(name));
    }

    private QueueAdmin.Caller caller() {
        return client.gateway().caller();
    }

    private static boolean isUnknown(TopicLookup.Found found) {
        return found.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
