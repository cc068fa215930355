package io.sluice.protocol;

import static io.sluice.protocol.GroupForm.STATE;
import static io.sluice.protocol.GroupForm.STREAM;
import static io.sluice.protocol.GroupForm.TOPIC;
import static io.sluice.protocol.GroupForm.WORK;
import static io.sluice.protocol.QueueOption.BALANCE_KEYS;
import static io.sluice.protocol.QueueOption.BOUNDS;
import static io.sluice.protocol.QueueOption.COMPACT;
import static io.sluice.protocol.QueueOption.CONSUMER_MODE;
import static io.sluice.protocol.QueueOption.DEAD_LETTER_EXCHANGE;
import static io.sluice.protocol.QueueOption.DEAD_LETTER_KEY;
import static io.sluice.protocol.QueueOption.DEAD_LETTER_QUEUE;
import static io.sluice.protocol.QueueOption.DEDUPE_HEADER;
import static io.sluice.protocol.QueueOption.DEDUPE_SCOPE;
import static io.sluice.protocol.QueueOption.DELAY_MS;
import static io.sluice.protocol.QueueOption.EVICT_ACKED;
import static io.sluice.protocol.QueueOption.FAIR_BY;
import static io.sluice.protocol.QueueOption.FORM;
import static io.sluice.protocol.QueueOption.KEEP_UNACKED;
import static io.sluice.protocol.QueueOption.KEY_SYNTAX;
import static io.sluice.protocol.QueueOption.MAX_AGE_MS;
import static io.sluice.protocol.QueueOption.MAX_BYTES;
import static io.sluice.protocol.QueueOption.MAX_MESSAGES;
import static io.sluice.protocol.QueueOption.MAX_REDELIVERY_DELAY_MS;
import static io.sluice.protocol.QueueOption.MODES;
import static io.sluice.protocol.QueueOption.ORDER_BY;
import static io.sluice.protocol.QueueOption.ORDER_BY_KEY;
import static io.sluice.protocol.QueueOption.OVERFLOW;
import static io.sluice.protocol.QueueOption.PARTITIONS;
import static io.sluice.protocol.QueueOption.PRIORITY;
import static io.sluice.protocol.QueueOption.PRIORITY_FOR;
import static io.sluice.protocol.QueueOption.REDELIVERY_DELAY_MS;
import static io.sluice.protocol.QueueOption.SELECTORS;
import static io.sluice.protocol.QueueOption.STICKY_KEYS;
import static io.sluice.protocol.QueueOption.SUBSCRIPTIONS;
import static io.sluice.protocol.QueueOption.TTL_MS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which option of a queue fits which form and which other option. The server checks requests against these tables, the
 * console builds its settings from them, and a test compares the manual with them.
 *
 * <p>Replicated machines apply these rules, so accepting more or less needs a new format version.
 */
public final class OptionRules {
    private static final String IN_STREAM =
            "stream {queue} keeps all messages in their order until maxAgeMs, so it cannot have {option}:"
                    + " set that to '{default}'";
    private static final String IN_STATE =
            "state queue {queue} keeps each value until a newer one replaces it, so {option} cannot be '{value}':"
                    + " set it to '{default}'";
    private static final String IN_TOPIC =
            "topic {queue} cannot have {option}: its subscriptions share one order of messages;" + " use a work queue";
    private static final String OVERTAKES =
            "{option} of queue {queue} lets later messages go first, which orderByKey forbids: set one of them";

    private static final List<FormRule> BY_FORM = List.of(
            refuses(
                    allBut(STREAM),
                    "queue {queue} is not a stream, so it has no maxAgeMs: use ttlMs, or set form to 'stream'",
                    MAX_AGE_MS),
            refuses(
                    allBut(STREAM),
                    "queue {queue} is not a stream, so it cannot be compacted: set form to 'stream' or 'state'",
                    COMPACT),
            refuses(
                    allBut(STREAM),
                    "queue {queue} is not a stream, so it has no keepUnacked:"
                            + " set form to 'stream', or overflow to 'reject'",
                    KEEP_UNACKED),
            refuses(List.of(STREAM), IN_STREAM, DELAY_MS, PRIORITY, FAIR_BY),
            refusesOverflow(
                    STREAM,
                    "overflow of stream {queue} must be 'drop-oldest': acks do not remove messages from a stream",
                    "reject",
                    "dead-letter"),
            refuses(List.of(STATE), IN_STATE, TTL_MS, DELAY_MS, PRIORITY, FAIR_BY),
            refuses(List.of(STATE), IN_STATE, DEDUPE_HEADER, DEAD_LETTER_QUEUE, OVERFLOW, ORDER_BY),
            refuses(
                    allBut(TOPIC),
                    "queue {queue} has keySyntax '{value}', so it must be a topic: set form to 'topic'",
                    KEY_SYNTAX),
            refuses(
                    List.of(WORK),
                    "queue {queue} is a work queue: only a topic has subscriptions with names",
                    SUBSCRIPTIONS),
            refuses(
                    List.of(STATE),
                    "queue {queue} is a state queue, so it has no selectors: choose message keys with a filter",
                    SELECTORS),
            refuses(
                    List.of(WORK, STATE),
                    "queue {queue} is not a topic or stream, so it has no modes: use consumerMode or orderByKey",
                    MODES),
            refuses(
                    allBut(WORK),
                    "only a work queue has a deadLetterExchange, or bounds 'ready': set them to '' and 'all'",
                    DEAD_LETTER_EXCHANGE,
                    BOUNDS),
            refusesOverflow(
                    TOPIC,
                    "overflow of topic {queue} must be 'drop-oldest' or 'reject': its subscriptions share messages",
                    "dead-letter"),
            refuses(List.of(TOPIC), IN_TOPIC, PRIORITY, FAIR_BY));

    public static final List<PairRule> BY_PAIR = List.of(
            new PairRule(
                    MAX_MESSAGES,
                    MAX_AGE_MS,
                    set -> set.get(FORM) == STREAM
                            && Stream.of(MAX_MESSAGES, MAX_BYTES, MAX_AGE_MS, COMPACT)
                                    .noneMatch(set::has),
                    "stream {queue} would grow without end: set maxAgeMs, maxBytes or maxMessages"),
            new PairRule(
                    TTL_MS,
                    KEEP_UNACKED,
                    set -> set.get(FORM) == STREAM && set.has(TTL_MS) && !set.has(KEEP_UNACKED),
                    "stream {queue} keeps all messages until maxAgeMs, so it cannot have ttlMs without keepUnacked:"
                            + " set ttlMs to '0', or keepUnacked to true"),
            new PairRule(
                    EVICT_ACKED,
                    KEEP_UNACKED,
                    set -> set.has(EVICT_ACKED) && (!set.has(KEEP_UNACKED) || set.has(COMPACT)),
                    "evictAcked of queue {queue} needs a stream with keepUnacked and without compact:"
                            + " change those options, or set evictAcked to false"),
            excludes(MODES, KEY_SYNTAX, "queue {queue} has keySyntax '{other}', so it has no modes: use consumerMode"),
            new PairRule(
                    DEAD_LETTER_EXCHANGE,
                    DEAD_LETTER_KEY,
                    set -> set.has(DEAD_LETTER_KEY) && !set.has(DEAD_LETTER_EXCHANGE),
                    "deadLetterKey needs a deadLetterExchange: set both or none"),
            excludes(
                    DEAD_LETTER_EXCHANGE,
                    DEAD_LETTER_QUEUE,
                    "deadLetterQueue and deadLetterExchange exclude each other: set one of them to ''"),
            new PairRule(
                    OVERFLOW,
                    DEAD_LETTER_QUEUE,
                    set -> set.get(OVERFLOW) == OverflowPolicy.DEAD_LETTER && !set.has(DEAD_LETTER_QUEUE),
                    "overflow 'dead-letter' of queue {queue} needs a deadLetterQueue"),
            excludes(
                    PRIORITY,
                    FAIR_BY,
                    "queue {queue} has fairBy, so it cannot also order messages by priority: set only one of them"),
            excludes(FAIR_BY, ORDER_BY_KEY, OVERTAKES),
            new PairRule(
                    BALANCE_KEYS,
                    STICKY_KEYS,
                    set -> set.has(BALANCE_KEYS) && !set.has(STICKY_KEYS),
                    "balanceKeys of queue {queue} needs stickyKeys: set both or none"),
            unpartitioned(
                    CONSUMER_MODE,
                    "each partition would choose its own consumer, so use orderByKey,"
                            + " or a topic or stream with the subscription mode 'single'"),
            unpartitioned(DEAD_LETTER_EXCHANGE, "exchanges are in one shard, so use deadLetterQueue"),
            unpartitioned(KEY_SYNTAX, "an MQTT session keeps one order for all its topics, so use one partition"),
            new PairRule(
                    DEDUPE_SCOPE,
                    PARTITIONS,
                    set -> set.has(PARTITIONS)
                            && set.has(DEDUPE_HEADER)
                            && (!set.has(DEDUPE_SCOPE) || set.has(ORDER_BY)),
                    "queue {queue} has partitions, which cannot detect duplicates in each other:"
                            + " set dedupeScope to 'key', and use no orderBy"),
            new PairRule(
                    PRIORITY,
                    ORDER_BY_KEY,
                    set -> set.has(PRIORITY) && set.has(ORDER_BY_KEY) && !set.has(PRIORITY_FOR),
                    OVERTAKES + ", or priorityFor=keyless"),
            new PairRule(
                    MAX_REDELIVERY_DELAY_MS,
                    REDELIVERY_DELAY_MS,
                    set -> set.get(MAX_REDELIVERY_DELAY_MS) < set.get(REDELIVERY_DELAY_MS),
                    "maxRedeliveryDelayMs ({value}) of queue {queue} must be at least redeliveryDelayMs ({other})"));

    /** A refusal names its option as the field, except for these. */
    private static final Map<QueueOption<?>, QueueOption<?>> FIELDS =
            Map.of(KEY_SYNTAX, FORM, BOUNDS, DEAD_LETTER_EXCHANGE);

    /** The forms refuse these values of the options; with no value listed, all but the default. */
    private record FormRule(List<GroupForm> forms, List<QueueOption<?>> options, List<String> values, String text) {}

    public record PairRule(QueueOption<?> option, QueueOption<?> other, Predicate<QueueOptions> broken, String text) {}

    /** A broken rule: the field of the request, and the sentence for people. */
    public record Misfit(QueueOption<?> field, String text, boolean namesQueue) {
        public Misfit(QueueOption<?> field, String text) {
            this(field, text, false);
        }
    }

    private OptionRules() {}

    /** The rules that the options of this queue break, in the order of the tables. */
    public static List<Misfit> check(QueueOptions set, String queue) {
        List<Misfit> found = new ArrayList<>();
        for (FormRule rule : BY_FORM) {
            for (QueueOption<?> option : rule.options) {
                if (rule.forms.contains(set.get(FORM))
                        && (rule.values.isEmpty() ? set.has(option) : rule.values.contains(set.json(option)))) {
                    found.add(misfit(rule.text, option, set, queue));
                }
            }
        }
        for (PairRule rule : BY_PAIR) {
            if (rule.broken.test(set)) {
                found.add(misfit(rule.text.replace("{other}", "" + set.json(rule.other)), rule.option, set, queue));
            }
        }
        return found;
    }

    /**
     * Returns whether a request turns {@code evictAcked} off without naming it. That is so if it sets a retention
     * limit, since somebody has then asked for that retention, or if it sets an option that does not fit.
     *
     * @param request options by label, as JSON has them
     */
    public static boolean endsEviction(Map<String, ?> request) {
        return !request.containsKey(EVICT_ACKED.label())
                && (Stream.of(MAX_AGE_MS, MAX_BYTES, MAX_MESSAGES).anyMatch(limit -> request.containsKey(limit.label()))
                        || String.valueOf(request.get(KEEP_UNACKED.label())).equals("false")
                        || String.valueOf(request.get(COMPACT.label())).equals("true"));
    }

    /** What a form refuses, each as {@code option} or {@code option=value}. */
    public static List<String> refusedBy(GroupForm form) {
        return BY_FORM.stream()
                .filter(rule -> rule.forms.contains(form))
                .flatMap(rule -> rule.values.isEmpty()
                        ? rule.options.stream().map(QueueOption::label)
                        : rule.values.stream().map(value -> rule.options.get(0) + "=" + value))
                .toList();
    }

    private static Misfit misfit(String text, QueueOption<?> option, QueueOptions set, String queue) {
        String filled = text.replace("{option}", option.label())
                .replace("{default}", "" + option.standard())
                .replace("{queue}", queue)
                .replace("{value}", "" + set.json(option));
        return new Misfit(FIELDS.getOrDefault(option, option), filled, text.contains("{queue}"));
    }

    private static List<GroupForm> allBut(GroupForm form) {
        return Stream.of(GroupForm.values()).filter(other -> other != form).toList();
    }

    private static FormRule refuses(List<GroupForm> forms, String text, QueueOption<?>... options) {
        return new FormRule(forms, List.of(options), List.of(), text);
    }

    private static FormRule refusesOverflow(GroupForm form, String text, String... values) {
        return new FormRule(List.of(form), List.of(OVERFLOW), List.of(values), text);
    }

    private static PairRule unpartitioned(QueueOption<?> option, String reason) {
        return excludes(
                option,
                PARTITIONS,
                "queue {queue} cannot have both partitions and {option} '{value}': " + reason
                        + "; set {option} to '{default}'");
    }

    private static PairRule excludes(QueueOption<?> option, QueueOption<?> other, String text) {
        return new PairRule(option, other, set -> set.has(option) && set.has(other), text);
    }
}
