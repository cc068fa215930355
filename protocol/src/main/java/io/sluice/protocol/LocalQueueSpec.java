package io.sluice.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a local queue behaves, and when it ends. With no rule for its end, it stays until it is deleted.
 *
 * @param exclusive it ends with the presence of the connection that made it; others may only publish to it
 * @param autoDelete it ends when its last consumer goes, never before it had one
 * @param idleMs it ends after so long without a consumer, a RECEIVE or a DECLARE; 0 for never
 * @param options of form {@code work} or {@code topic}; see {@link #problem}
 * @param note what the protocol keeps with it, to compare later declarations; at most {@link #MAX_NOTE_CHARS}
 */
public record LocalQueueSpec(boolean exclusive, boolean autoDelete, long idleMs, QueueOptions options, String note) {
    public static final LocalQueueSpec NONE = new LocalQueueSpec(
            /* exclusive= */ false, /* autoDelete= */ false, /* idleMs= */ 0, QueueOptions.DEFAULT, "");
    public static final int MAX_NOTE_CHARS = 2048;

    private static final int MAX_OPTION_BYTES = 2048;
    private static final long MAX_NUMBER = 1L << 53;
    private static final int EXCLUSIVE = 1;
    private static final int AUTO_DELETE = 2;

    private static final List<QueueOption<?>> OF_DEFINED_QUEUES = List.of(
            QueueOption.DEAD_LETTER_QUEUE,
            QueueOption.SUBSCRIPTIONS,
            QueueOption.SELECTORS,
            QueueOption.MODES,
            QueueOption.DEFAULT_SUBSCRIPTION,
            QueueOption.DEDUPE_HEADER,
            QueueOption.FAIR_BY,
            QueueOption.ORDER_BY,
            QueueOption.MAX_AGE_MS,
            QueueOption.KEEP_UNACKED,
            QueueOption.EVICT_ACKED,
            QueueOption.BALANCE_KEYS,
            QueueOption.PAUSED,
            QueueOption.PARTITIONS);

    /** From its fields as frames, commands and snapshots hold them. @throws IllegalArgumentException for bad options */
    public static LocalQueueSpec of(int flags, long idleMs, byte[] options, String note) {
        return new LocalQueueSpec(
                (flags & EXCLUSIVE) != 0, (flags & AUTO_DELETE) != 0, idleMs, QueueOptions.ofBytes(options), note);
    }

    public int flags() {
        return (exclusive ? EXCLUSIVE : 0) | (autoDelete ? AUTO_DELETE : 0);
    }

    /** Why a queue of this name cannot be made so, for people, or null. */
    public @Nullable String problem(String queue) {
        if (idleMs < 0 || idleMs > MessageValidator.MAX_DURATION_MS) {
            return "idleMs must be 0 to " + MessageValidator.MAX_DURATION_MS + ", is " + idleMs;
        }
        if (note.length() > MAX_NOTE_CHARS || options.toBytes().length > MAX_OPTION_BYTES) {
            return "a temporary queue has at most " + MAX_OPTION_BYTES + " bytes of options, and a note of "
                    + MAX_NOTE_CHARS + " characters";
        }
        for (QueueOption<?> option : QueueOption.ALL) {
            long least = option == QueueOption.MAX_DELIVERIES ? 1 : 0;
            if (options.get(option) instanceof Long value && (value < least || value > MAX_NUMBER)) {
                return option + " must be " + least + " to " + MAX_NUMBER + ", is " + value;
            }
            if (OF_DEFINED_QUEUES.contains(option) && !options.get(option).equals(option.standard())) {
                return "a temporary queue cannot have " + option + ": create the queue through the admin API";
            }
        }
        String problem = combinationProblem();
        return problem == null ? MappedNames.aliasProblem(queue, options.get(QueueOption.ALIAS)) : problem;
    }

    private @Nullable String combinationProblem() {
        GroupForm form = options.get(QueueOption.FORM);
        if (form != GroupForm.WORK && form != GroupForm.TOPIC) {
            return "the queue type (form) of a temporary queue must be work or topic, not " + form;
        }
        List<String> refused = OptionRules.refusedBy(form);
        if (options.get(QueueOption.PRIORITY)
                && (refused.contains("priority") || options.get(QueueOption.ORDER_BY_KEY))) {
            return "priority needs a work queue without orderByKey";
        }
        return refused.contains("overflow=" + options.get(QueueOption.OVERFLOW))
                ? "overflow of a topic must be 'drop-oldest' or 'reject'"
                : null;
    }
}
