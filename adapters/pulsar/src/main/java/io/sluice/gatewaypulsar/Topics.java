package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds and creates the topics of one client, and checks its permissions. Methods throw {@link Declined}.
 * <em>Confined to:</em> the client's event loop.
 */
final class Topics {
    /** The label that turns deduplication on, with any value but {@code false}. */
    static final String DEDUPLICATION = ClientDeclaration.PULSAR_PREFIX + "deduplication";

    private static final long NEW_RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    /** For all partitions of a new topic together. A stream's option applies to each one. */
    private static final long NEW_RETENTION_BYTES = 256L << 20;

    /** A stream refuses a message that exceeds its retention. */
    private final long minRetentionBytes;

    private final PulsarLoop loop;
    private final Principal principal;
    private final QueueChanges changes;

    /** The creations that are under way. A client may open many producers and consumers of a new topic at once. */
    private final Map<QueueAddress, Future<Verdict>> pending = new HashMap<>(2);

    Topics(PulsarLoop loop, AdapterSession session) {
        this.loop = loop;
        this.minRetentionBytes = session.maxPublishBytes();
        this.principal = session.caller().key();
        this.changes = new QueueChanges(loop, session);
    }

    boolean isVisible(QueueAddress stream) {
        Permissions may = principal.permissions();
        return may.mayPublish(stream.group(), stream.queue())
                || may.mayConsume(stream.group(), stream.queue())
                || may.mayManage(stream.group(), stream.queue());
    }

    boolean mayManage(QueueAddress stream) {
        return principal.permissions().mayManage(stream.group(), stream.queue());
    }

    void requirePublish(TopicName name) {
        QueueAddress stream = name.address();
        require(principal.permissions().mayPublish(stream.group(), stream.queue()), "publish to", stream);
    }

    void requireConsume(TopicName name) {
        QueueAddress stream = name.address();
        require(principal.permissions().mayConsume(stream.group(), stream.queue()), "consume", stream);
    }

    void requireManage(TopicName name) {
        require(mayManage(name.address()), "manage", name.address());
    }

    void requireAny(TopicName name) {
        require(isVisible(name.address()), "publish to or consume", name.address());
    }

    private void require(boolean permitted, String verb, QueueAddress stream) {
        if (!permitted) {
            throw new Declined(
                    ServerError.AUTHORIZATION,
                    "key " + principal.keyName() + " needs the permission to " + verb + " " + stream);
        }
    }

    /** Returns the queue of any form, or null. The caller checks the permission first. */
    @Nullable
    QueueView queue(QueueAddress address) {
        return loop.node.directory().queue(principal.tenantId(), address);
    }

    static boolean isStream(QueueView queue) {
        return queue.options().get(QueueOption.FORM) == GroupForm.STREAM;
    }

    /** Returns an empty text if the stream has no deduplication. Another text makes it forget the earlier ids. */
    static String deduplicationOf(QueueView stream) {
        String setting = stream.labels().getOrDefault(DEDUPLICATION, "");
        return setting.equals("false") ? "" : setting;
    }

    /** Returns the same for a topic, which may have been deleted. */
    String deduplicationOf(QueueAddress whole) {
        QueueView stream = queue(whole);
        return stream == null
                        || !FormatFeature.SEQUENCE_STEPS.isIn(
                                loop.node.directory().version())
                ? ""
                : deduplicationOf(stream);
    }

    /** Returns 0 for a topic without partitions. */
    static int partitionsOf(QueueView stream) {
        return stream.partitions() > 1 || stream.labels().containsKey(ClientDeclaration.PULSAR_PARTITIONED)
                ? stream.partitions()
                : 0;
    }

    /** Returns the queues of any form in the namespace's queue group. The map is immutable. */
    Map<String, QueueView> queuesOf(String namespace) {
        return loop.node.directory().queuesOf(principal.tenantId(), TopicName.groupOf(namespace));
    }

    /** Returns null unless the queue is a visible topic. */
    private @Nullable TopicName nameOf(String namespace, String queue, QueueView view) {
        String alias = view.options().get(QueueOption.ALIAS);
        return isStream(view) && isVisible(new QueueAddress(TopicName.groupOf(namespace), queue))
                ? new TopicName(namespace, alias.isEmpty() ? queue : alias, -1)
                : null;
    }

    /** Returns the visible topics of a namespace with the numbers of their partitions, by name. */
    Map<TopicName, Integer> list(String namespace) {
        Map<TopicName, Integer> found = new TreeMap<>(Comparator.comparing(TopicName::local));
        queuesOf(namespace).forEach((queue, view) -> {
            TopicName name = nameOf(namespace, queue, view);
            if (name != null) {
                found.put(name, partitionsOf(view));
            }
        });
        return found;
    }

    /** As {@link #list}, but with a name for each partition in place of its topic's name. */
    List<String> listPartitions(String namespace) {
        List<String> names = new ArrayList<>();
        list(namespace).forEach((name, count) -> name.partitions(count).forEach(each -> names.add(each.toString())));
        return names;
    }

    /** Returns the part of {@link #listPartitions} that is of one queue, which may be missing. */
    List<TopicName> partitionsOf(String namespace, String queue, @Nullable QueueView view) {
        TopicName name = view == null ? null : nameOf(namespace, queue, view);
        return view == null || name == null ? List.of() : name.partitions(partitionsOf(view));
    }

    /** Returns whether two definitions of a queue give the same names in a list. */
    static boolean listsAlike(QueueView one, QueueView other) {
        return isStream(one) == isStream(other)
                && partitionsOf(one) == partitionsOf(other)
                && one.options().get(QueueOption.ALIAS).equals(other.options().get(QueueOption.ALIAS));
    }

    /** Returns whether the topic has not been deleted since it was found. */
    boolean stillExists(Topic topic) {
        QueueView now = queue(topic.address());
        return now != null && now.queueId() == topic.ledger() && isStream(now);
    }

    /** Returns the topic or partition. The caller checks the permission first. */
    Topic get(TopicName name) {
        QueueAddress whole = name.address();
        QueueView first = queue(whole);
        if (first == null && name.partition() >= 0) {
            throw missing(
                    "the name is that of a partition, but there is no stream " + whole + ": create it with partitions");
        } else if (first == null) {
            throw missing("there is no stream " + whole + ": create it, or give the key the permission to manage it");
        } else if (!isStream(first)) {
            throw Declined.notAllowed("queue " + whole + " is not a stream: change its form, or choose another topic");
        }
        int partitions = partitionsOf(first);
        if (name.partition() < 0 && partitions > 0) {
            throw Declined.notAllowed("topic " + name + " has partitions now: create the producer or consumer again");
        }
        QueueAddress part =
                new QueueAddress(Partitions.address(whole.group(), Math.max(0, name.partition())), whole.queue());
        QueueView own = name.partition() < partitions ? queue(part) : null;
        if (own == null) {
            throw missing("stream " + whole + " has no partition " + name.partition() + ": add partitions to it");
        }
        return new Topic(name, part, own.queueId(), partitions);
    }

    /** Clients give up for good if a topic is missing, so a node that may lack changes does not say so. */
    Declined missing(String reason) {
        return loop.node.directory().isCaughtUp()
                ? new Declined(ServerError.TOPIC_NOT_FOUND, reason)
                : new Declined(ServerError.SERVICE_NOT_READY, "this node is starting: try again");
    }

    /** Creates a missing topic without partitions if the key may manage it. */
    Future<Topic> getOrCreate(TopicName name) {
        QueueAddress stream = name.address();
        Future<Verdict> created = pending.get(stream);
        if (created == null && (queue(stream) != null || name.partition() >= 0 || !mayManage(stream))) {
            return Future.succeededFuture(get(name));
        } else if (created == null) {
            created = create(name, 0, purposeOf(name));
            pending.put(stream, created);
            created.onComplete(ended -> pending.remove(stream));
        }
        return created.map(verdict -> {
            if (verdict instanceof Verdict.Refused refused && queue(stream) == null) {
                // Another try helps only after a change by an operator, so the application is told at once.
                throw refused.code() == ErrorCode.QUOTA_EXCEEDED || refused.code() == ErrorCode.CONFLICT
                        ? Declined.notAllowed(refused.message())
                        : Refusal.of(refused);
            }
            return get(name);
        });
    }

    /**
     * Creates a stream with its group. The verdict is {@code ALREADY_EXISTS} if a queue has the name.
     *
     * @param partitions 0 for none
     */
    Future<Verdict> create(TopicName name, int partitions) {
        return create(name, partitions, Map.of());
    }

    /** Returns the label that lets a topic expire, if the name is one that clients choose for their failures. */
    private static Map<String, String> purposeOf(TopicName name) {
        return name.local().endsWith("-RETRY") || name.local().endsWith("-DLQ")
                ? Map.of(ClientDeclaration.RETRY_TOPIC, "created")
                : Map.of();
    }

    /** Returns the retention limits of a new topic, in a map that the caller may change. */
    Map<String, Object> newRetention(int partitions) {
        Map<String, Object> options = new HashMap<>();
        options.put(QueueOption.MAX_MESSAGES.label(), 0L);
        options.put(QueueOption.MAX_AGE_MS.label(), NEW_RETENTION_MS);
        options.put(
                QueueOption.MAX_BYTES.label(),
                Math.max(minRetentionBytes, NEW_RETENTION_BYTES / Math.max(1, partitions)));
        return options;
    }

    private Future<Verdict> create(TopicName name, int partitions, Map<String, String> purpose) {
        if (name.address().queue().equals(SchemaStore.QUEUE)) {
            throw Declined.notAllowed("the name " + SchemaStore.QUEUE + " is reserved: choose another topic");
        }
        Map<String, Object> options = newRetention(partitions);
        options.put(QueueOption.FORM.label(), GroupForm.STREAM.label());
        options.put(QueueOption.ALIAS.label(), MappedNames.alias(name.local()));
        options.put(QueueOption.PARTITIONS.label(), (long) Math.max(1, partitions));
        options.put(QueueOption.KEEP_UNACKED.label(), true);
        // Pulsar's clients count the failures, and have their own dead-letter topics.
        options.put(QueueOption.MAX_DELIVERIES.label(), RabbitArguments.NO_DELIVERY_LIMIT);
        if (FormatFeature.ACKED_EVICTION.isIn(loop.node.directory().version())) {
            options.put(QueueOption.EVICT_ACKED.label(), true);
        }
        Map<String, @Nullable String> labels = new HashMap<>(purpose);
        labels.put(ClientDeclaration.PULSAR_MARK, "created");
        if (partitions == 1) {
            labels.put(ClientDeclaration.PULSAR_PARTITIONED, "true");
        }
        return changes.create(name.address(), new QueueAdmin.Settings(options, labels));
    }
}
