package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gatewayamqp.message.ArrivedMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.JmsDefaults;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.FlowAccess;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the queues and topics that clients name, with the behaviour that they have in Artemis. */
final class QueueMaker {
    /** The property by which Artemis finds repeated sends. */
    static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    private static final Map<String, Object> GROUPS_AND_FAILURES = Map.of(
            QueueOption.ORDER_BY_KEY.label(),
            true,
            QueueOption.ORDER_BY.label(),
            "header:" + ArrivedMessage.GROUP_ID,
            QueueOption.STICKY_KEYS.label(),
            true,
            QueueOption.OUTCOME_RULE.label(),
            "jms",
            QueueOption.POISON.label(),
            "dead-letter",
            QueueOption.MAX_DELIVERIES.label(),
            JmsDefaults.MAX_DELIVERIES);

    private final boolean isJms;
    private final AmqpProtocol node;
    private final GatewayRequests requests;
    private final QueueAdmin.Caller caller;

    QueueMaker(AmqpConnection connection, boolean isJms) {
        this.isJms = isJms;
        this.node = connection.node;
        this.requests = connection.gateway.requests;
        this.caller = connection.gateway.caller();
    }

    /** Returns the queue's definition, or null if the queue is temporary or does not exist. */
    @Nullable
    QueueView defined(QueueAddress queue) {
        return node.directory().queue(caller.key().tenantId(), queue);
    }

    /** Waits until this node's directory has the definition of a queue. The shard may have it a moment earlier. */
    Future<QueueView> awaitDefined(QueueAddress queue) {
        Verdict later = new Verdict.Refused(ErrorCode.UNAVAILABLE, "", queue + " is being changed: try again", 0);
        return requests.administer(() -> Future.succeededFuture(defined(queue) == null ? later : Verdict.ADMITTED))
                .map(known -> Objects.requireNonNull(defined(queue)));
    }

    Future<Void> makeGroup(String group) {
        return requests.administer(() -> node.admin().createGroup(caller, group, GroupForm.WORK));
    }

    /** Also succeeds if another client was first. */
    Future<Void> make(AmqpAddress address, GroupForm form, Map<String, @Nullable String> labels) {
        address.checkNew();
        QueueAddress queue = address.queue();
        if (address.isTemporary() || !mayManage(queue)) {
            String remedy = address.isTemporary()
                    ? "it has ended with its link"
                    : "make it first, with a key that may manage it";
            throw AmqpFault.of(ErrorCode.NOT_FOUND, "there is no queue " + queue + ": " + remedy);
        }
        QueueAddress dead = new QueueAddress(queue.group(), JmsDefaults.DEAD_LETTER_QUEUE);
        Map<String, Object> options = queue.equals(dead) ? new HashMap<>() : options(form);
        options.put(QueueOption.FORM.label(), form == GroupForm.TOPIC ? "topic" : "work");
        options.put(QueueOption.ALIAS.label(), address.alias());
        boolean getsDeadLetters = options.containsKey(QueueOption.MAX_DELIVERIES.label())
                && mayManage(dead)
                && FlowAccess.deniedRoute(
                                caller.key(), queue.group(), queue.queue(), dead.queue(), /* toExchange= */ false)
                        == null;
        QueueView known = defined(dead);
        if (getsDeadLetters && known != null && takesDeadLetters(known.options())) {
            options.put(QueueOption.DEAD_LETTER_QUEUE.label(), JmsDefaults.DEAD_LETTER_QUEUE);
        }
        return makeGroup(queue.group())
                .compose(made -> create(queue, options, labels))
                .compose(made ->
                        getsDeadLetters && known == null ? addDeadLetterQueue(queue, dead) : Future.succeededFuture())
                .recover(Refusal.on(ErrorCode.ALREADY_EXISTS, Future::succeededFuture));
    }

    /** Looking for repeats slows a queue down, so it begins with the first message that has a {@link #DUPLICATE_ID}. */
    Future<Void> dropDuplicates(QueueAddress queue) {
        QueueView view = defined(queue);
        if (view == null || !startsDeduplication(view.options())) {
            return Future.succeededFuture();
        }
        return mayManage(queue)
                ? set(queue, QueueOption.DEDUPE_HEADER, DUPLICATE_ID)
                : Future.failedFuture(AmqpFault.of(
                        ErrorCode.FORBIDDEN,
                        queue + " does not look for repeats: set its dedupeHeader to " + DUPLICATE_ID));
    }

    /** Whether a {@link #DUPLICATE_ID} turns on deduplication in a queue with these options. */
    static boolean startsDeduplication(QueueOptions options) {
        return options.get(QueueOption.OUTCOME_RULE).equals("jms")
                && options.get(QueueOption.DEDUPE_HEADER).isEmpty();
    }

    private Future<Void> set(QueueAddress queue, QueueOption<String> option, String value) {
        QueueAdmin.Settings change = new QueueAdmin.Settings(Map.of(option.label(), value), Map.of());
        return requests.administer(() -> node.admin().change(caller, queue, change));
    }

    private boolean mayManage(QueueAddress queue) {
        return caller.key().permissions().mayManage(queue.group(), queue.queue());
    }

    private static boolean takesDeadLetters(QueueOptions options) {
        return options.get(QueueOption.FORM) == GroupForm.WORK && !options.get(QueueOption.ORDER_BY_KEY);
    }

    private Map<String, Object> options(GroupForm form) {
        Map<String, Object> options = new HashMap<>();
        if (form == GroupForm.TOPIC) {
            // A durable subscription keeps its messages for as long as it exists.
            options.put(QueueOption.TTL_MS.label(), 0L);
        } else if (isJms) {
            options.putAll(priorities());
            options.put(QueueOption.PRIORITY_FOR.label(), "keyless");
            options.put(QueueOption.ORDER_BY_KEY.label(), true);
        }
        if (FormatFeature.STICKY_KEYS.isIn(node.directory().version())) {
            options.putAll(GROUPS_AND_FAILURES);
        }
        return options;
    }

    /** Priorities of JMS do not age. Before format version 4 they can only age slowly. */
    private Map<String, Object> priorities() {
        return FormatFeature.STICKY_KEYS.isIn(node.directory().version())
                ? Map.of(QueueOption.PRIORITY.label(), true, QueueOption.PRIORITY_RULE.label(), "strict")
                : Map.of(QueueOption.PRIORITY.label(), true, QueueOption.PRIORITY_AGE_MS.label(), 3_600_000L);
    }

    QueueOptions temporaryOptions(GroupForm form) {
        QueueOptions plain = QueueOptions.DEFAULT.with(QueueOption.FORM, form);
        return isJms && form == GroupForm.WORK ? plain.with(priorities()) : plain;
    }

    /**
     * It comes second, so that it cannot take the last place in the quota. Without it, the shard keeps dead letters.
     */
    private Future<Void> addDeadLetterQueue(QueueAddress queue, QueueAddress dead) {

        return create(dead, Map.of(QueueOption.FORM.label(), "work"), Map.of())
                .compose(made -> set(queue, QueueOption.DEAD_LETTER_QUEUE, JmsDefaults.DEAD_LETTER_QUEUE))
                .recover(Refusal.on(ErrorCode.QUOTA_EXCEEDED, Future::succeededFuture));
    }

    private Future<Void> create(QueueAddress queue, Map<String, Object> options, Map<String, @Nullable String> labels) {
        return requests.administer(() -> node.admin().create(caller, queue, new QueueAdmin.Settings(options, labels)));
    }
}
