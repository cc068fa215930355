package io.sluice.gatewaysqs.queue;

import io.sluice.gatewaysqs.message.StoredForm;
import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Attributes of queues in SQS's names, to and from the options and labels that Sluice keeps.
 *
 * @param names of the tenant whose queues they are
 * @param region for ARNs
 * @param queues those that exist, by address
 */
public record QueueAttributes(QueueNames names, String region, Function<QueueAddress, @Nullable QueueView> queues) {
    /** What other protocols, and people, may use too. */
    private static final String PREFIX = "sqs.";

    private static final String FIFO = ".fifo";
    /** As good as no limit. */
    private static final long UNLIMITED_DELIVERIES = 1_000_000;

    private static final long MAX_RETENTION_SECONDS = 1_209_600;

    /** Clients tell FIFO queues by their name. */
    public static boolean isFifo(String queueName) {
        return queueName.endsWith(FIFO);
    }

    /** Whether a queue does what clients expect of one with that name: others can make it, too. */
    public static boolean isSound(String queueName, QueueView queue) {
        return !isFifo(queueName)
                || queue.options().get(QueueOption.ORDER_BY_KEY)
                        && queue.options().get(QueueOption.DEDUPE_HEADER).equals(StoredForm.DEDUPLICATION_HEADER);
    }

    /** Name of the label for something that only this protocol knows. */
    public static String label(String attribute) {
        return PREFIX + attribute;
    }

    /** Whether a label is a tag of the queue. */
    public static boolean isTag(String label) {
        return !label.startsWith(PREFIX);
    }

    /** What the gateway itself has to do for a queue. */
    public static QueueSettings settings(String queueName, QueueView queue) {
        return new QueueSettings(
                isFifo(queueName),
                Integer.parseInt(value(QueueAttribute.MAXIMUM_MESSAGE_SIZE, queue)),
                Integer.parseInt(value(QueueAttribute.VISIBILITY_TIMEOUT, queue)),
                Integer.parseInt(value(QueueAttribute.RECEIVE_MESSAGE_WAIT_TIME_SECONDS, queue)),
                value(QueueAttribute.CONTENT_BASED_DEDUPLICATION, queue).equals("true"),
                value(QueueAttribute.DEDUPLICATION_SCOPE, queue).equals("messageGroup"),
                queue.options().get(QueueOption.DELAY_MS));
    }

    private static String value(QueueAttribute attribute, QueueView queue) {
        QueueOption<Long> option = attribute.option();
        if (option != null) {
            long seconds = queue.options().get(option) / 1_000;
            boolean forever = attribute == QueueAttribute.MESSAGE_RETENTION_PERIOD && seconds == 0;
            return Long.toString(forever ? MAX_RETENTION_SECONDS : seconds);
        }
        // Anyone who manages the queue can set labels.
        String value = queue.labels().getOrDefault(label(attribute.label()), "");
        return attribute.takes(value) && !value.isEmpty() ? value : attribute.standard();
    }

    /** Returns the stored attributes and their defaults, by name. {@link ShownEncryption} corrects them for clients. */
    public Map<String, String> read(QueueAddress address, QueueView queue) {
        Map<String, String> read = new LinkedHashMap<>();
        boolean fifo = isFifo(address.queue());
        for (QueueAttribute attribute : QueueAttribute.values()) {
            if (fifo || !attribute.isOfFifo()) {
                read.put(attribute.label(), value(attribute, queue));
            }
        }
        if (value(QueueAttribute.KMS_MASTER_KEY_ID, queue).isEmpty()) {
            read.remove(QueueAttribute.KMS_DATA_KEY_REUSE_PERIOD_SECONDS.label());
        } else {
            read.put(QueueAttribute.SQS_MANAGED_SSE_ENABLED.label(), "false");
        }
        String deadLetters = queue.options().get(QueueOption.DEAD_LETTER_QUEUE);
        if (!deadLetters.isEmpty()) {
            String arn = names.arn(region, new QueueAddress(address.group(), deadLetters));
            long failures = queue.options().get(QueueOption.MAX_DELIVERIES);
            read.put(QueueAttribute.REDRIVE_POLICY.label(), RedrivePolicy.write(arn, failures));
        }
        read.values().removeIf(String::isEmpty);
        return read;
    }

    /** Why a client that makes the queue again is refused, or null: it names an attribute that differs. */
    public @Nullable Fault compare(QueueAddress address, QueueView queue, Map<String, String> attributes) {
        Map<String, String> present = read(address, queue);
        for (Map.Entry<String, String> wanted : normal(attributes).entrySet()) {
            String value = present.getOrDefault(wanted.getKey(), "");
            // Without encryption at rest every queue shows false, and a client may create it again with that value.
            boolean shown = wanted.equals(Map.entry(QueueAttribute.SQS_MANAGED_SSE_ENABLED.label(), "false"));
            if (!shown && !isSame(wanted.getValue(), value) && !isSame(readBack(address, queue, wanted), value)) {
                return new Fault(
                        Code.QUEUE_NAME_EXISTS,
                        "A queue already exists with the same name and a different value for attribute "
                                + wanted.getKey());
            }
        }
        return null;
    }

    /** What the queue would show if the attribute were set: an ARN, for one, comes back with the tenant's account. */
    private String readBack(QueueAddress address, QueueView queue, Map.Entry<String, String> attribute) {
        Checked<Settings> changes = change(address, Map.of(attribute.getKey(), attribute.getValue()));
        if (changes.fault() != null) {
            return attribute.getValue();
        }
        Map<String, String> labels = new LinkedHashMap<>(queue.labels());
        changes.get().labels().forEach((name, value) -> labels.put(name, value == null ? "" : value));
        QueueView changed = new QueueView(
                queue.queueId(), queue.options().with(changes.get().options()), labels);
        return read(address, changed).getOrDefault(attribute.getKey(), "");
    }

    /** Policies are JSON, whose form may differ. */
    private static boolean isSame(String one, String other) {
        if (one.equals(other) || !one.startsWith("{") || !other.startsWith("{")) {
            return one.equals(other);
        }
        try {
            return text(new JsonObject(one)).equals(text(new JsonObject(other)));
        } catch (DecodeException e) {
            return false;
        }
    }

    /** Numbers may be written as text. */
    private static Map<String, String> text(JsonObject json) {
        Map<String, String> text = new TreeMap<>();
        json.forEach(field -> text.put(field.getKey(), String.valueOf(field.getValue())));
        return text;
    }

    /** What a client sets when it makes a queue; the rest takes the defaults of SQS. */
    public Checked<Settings> forNew(QueueAddress address, Map<String, String> attributes) {
        boolean fifo = isFifo(address.queue());
        Map<String, String> all = normal(attributes);
        if (fifo != "true".equals(all.get(QueueAttribute.FIFO_QUEUE.label()))) {
            return Checked.refused(Fault.invalid(
                    fifo
                            ? "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length. A"
                                    + " queue whose name ends with .fifo needs the attribute FifoQueue."
                            : "The name of a FIFO queue can only include alphanumeric characters, hyphens, or"
                                    + " underscores, must end with .fifo suffix and be 1 to 80 in length."));
        }
        all.putIfAbsent(
                QueueAttribute.MESSAGE_RETENTION_PERIOD.label(), QueueAttribute.MESSAGE_RETENTION_PERIOD.standard());
        Checked<Settings> changes = change(address, all);
        if (changes.fault() == null) {
            Map<String, Object> options = changes.get().options();
            options.putIfAbsent(QueueOption.MAX_DELIVERIES.label(), UNLIMITED_DELIVERIES);
            if (fifo) {
                options.put(QueueOption.ORDER_BY_KEY.label(), true);
                options.put(QueueOption.DEDUPE_HEADER.label(), StoredForm.DEDUPLICATION_HEADER);
            } else {
                options.put(QueueOption.FAIR_BY.label(), "key");
            }
        }
        return changes;
    }

    /** What a client changes of a queue. */
    public Checked<Settings> change(QueueAddress address, Map<String, String> attributes) {
        Settings settings = new Settings(new LinkedHashMap<>(), new LinkedHashMap<>());
        for (Map.Entry<String, String> entry : normal(attributes).entrySet()) {
            Fault fault = set(address, entry.getKey(), entry.getValue(), settings);
            if (fault != null) {
                return Checked.refused(fault);
            }
        }
        return Checked.of(settings);
    }

    private static Map<String, String> normal(Map<String, String> attributes) {
        Map<String, String> normal = new LinkedHashMap<>();
        attributes.forEach((name, value) -> {
            QueueAttribute attribute = QueueAttribute.of(name);
            normal.put(name, attribute == null ? value : attribute.normal(value));
        });
        return normal;
    }

    private @Nullable Fault set(QueueAddress address, String name, String value, Settings settings) {
        QueueAttribute attribute = QueueAttribute.of(name);
        boolean fifo = isFifo(address.queue());
        if (attribute == null || attribute.isOfFifo() && !fifo) {
            return unknown(attribute, name);
        }
        if (attribute == QueueAttribute.FIFO_QUEUE) {
            return value.equals("true") ? null : wrong(name, " Reason: Modifying queue type is not supported.");
        }
        if (!attribute.takes(value)) {
            return wrong(name, "");
        }
        if (attribute == QueueAttribute.REDRIVE_POLICY) {
            return setRedrivePolicy(address, value, settings);
        }
        QueueOption<Long> option = attribute.option();
        if (option == null) {
            settings.labels().put(label(name), value.isEmpty() ? null : value);
        } else {
            settings.options().put(option.label(), Long.parseLong(value) * 1_000);
        }
        return null;
    }

    private static Fault unknown(@Nullable QueueAttribute attribute, String name) {
        boolean named =
                attribute == QueueAttribute.DEDUPLICATION_SCOPE || attribute == QueueAttribute.FIFO_THROUGHPUT_LIMIT;
        return new Fault(
                Code.INVALID_ATTRIBUTE_NAME,
                named
                        ? "You can specify the " + name + " only when FifoQueue is set to true."
                        : "Unknown Attribute " + name + ".");
    }

    private static Fault wrong(String name, String reason) {
        return new Fault(Code.INVALID_ATTRIBUTE_VALUE, "Invalid value for the parameter " + name + "." + reason);
    }

    /** Takes its dead-letter queue from a queue: its messages may fail as often as they like. */
    public static Settings withoutDeadLetters() {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(QueueOption.DEAD_LETTER_QUEUE.label(), "");
        options.put(QueueOption.MAX_DELIVERIES.label(), UNLIMITED_DELIVERIES);
        return new Settings(options, new LinkedHashMap<>());
    }

    private @Nullable Fault setRedrivePolicy(QueueAddress address, String value, Settings settings) {
        if (value.isEmpty()) {
            settings.options().putAll(withoutDeadLetters().options());
            return null;
        }
        Checked<RedrivePolicy> policy = RedrivePolicy.read(value, names);
        if (policy.fault() != null) {
            return policy.fault();
        }
        QueueAddress target = policy.get().target();
        QueueView letters = queues.apply(target);
        String problem = null;
        if (letters == null) {
            problem = "Dead letter target does not exist.";
        } else if (!target.group().equals(address.group()) || isFifo(target.queue()) != isFifo(address.queue())) {
            problem = "Dead letter target must be of the same type, and in the same queue group.";
        } else if (!RedriveAllowPolicy.allows(value(QueueAttribute.REDRIVE_ALLOW_POLICY, letters), address, names)) {
            problem = "Dead letter target does not allow this queue in its RedriveAllowPolicy.";
        }
        if (problem != null) {
            return Fault.invalid(QueueAttribute.REDRIVE_POLICY.label(), value, problem);
        }
        settings.options().put(QueueOption.DEAD_LETTER_QUEUE.label(), target.queue());
        settings.options()
                .put(QueueOption.MAX_DELIVERIES.label(), (long) policy.get().maxReceiveCount());
        return null;
    }
}
