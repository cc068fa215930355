package io.sluice.protocol;

import java.util.List;
import java.util.function.Function;

/**
 * Something that can be set for a queue. A new option is a constant here and an entry of {@link #ALL}. It must be
 * useful in its own right: see {@link #COMPATIBILITY}.
 *
 * <p>The tag stands for the option in the log, the label in JSON; neither is ever used again for something else.
 *
 * @param <T> type of its value
 */
public final class QueueOption<T> {
    /** The {@link FormatVersion} that brought an option. */
    private static final int V1 = 1;

    private static final int V3 = 3;
    private static final int V4 = 4;
    private static final int V6 = 6;
    private static final int V7 = 7;

    /** Most messages held, ready and unacked together; 0 for no bound. */
    public static final QueueOption<Long> MAX_MESSAGES = number(V1, 1, "maxMessages", 0);

    /** Most message bytes held; 0 for no bound. */
    public static final QueueOption<Long> MAX_BYTES = number(V1, 2, "maxBytes", 0);

    /** What happens to a publish over a bound. */
    public static final QueueOption<OverflowPolicy> OVERFLOW =
            new QueueOption<>(V1, 3, "overflow", OverflowPolicy.class, OverflowPolicy.REJECT, OverflowPolicy::ofLabel);

    /**
     * Failures after which a message is dead-lettered, 1–1,000,000; where no dead-letter queue takes it, it stays.
     */
    public static final QueueOption<Long> MAX_DELIVERIES = number(V1, 4, "maxDeliveries", 20);

    /** Name of a queue of the same group, or empty for none. */
    public static final QueueOption<String> DEAD_LETTER_QUEUE =
            new QueueOption<>(V1, 5, "deadLetterQueue", String.class, "", Function.identity());

    /** Time to live of messages without one of their own, in ms; 0 for no limit. */
    public static final QueueOption<Long> TTL_MS = number(V1, 6, "ttlMs", 0);

    /** Whether a key is checked out to one consumer at a time. */
    public static final QueueOption<Boolean> ORDER_BY_KEY =
            new QueueOption<>(V1, 7, "orderByKey", Boolean.class, false, QueueOption::parseFlag);

    /** Wait after the first failure, where the consumer names none; doubles with each. */
    public static final QueueOption<Long> REDELIVERY_DELAY_MS = number(V1, 8, "redeliveryDelayMs", 0);

    /** Upper bound of that delay. */
    public static final QueueOption<Long> MAX_REDELIVERY_DELAY_MS = number(V1, 9, "maxRedeliveryDelayMs", 60_000);

    /** Who gets a message, and how long it is kept. */
    public static final QueueOption<GroupForm> FORM =
            new QueueOption<>(V1, 10, "form", GroupForm.class, GroupForm.WORK, GroupForm::ofLabel);

    /** Wait of a new message that names none before its first delivery. */
    public static final QueueOption<Long> DELAY_MS = number(V1, 11, "delayMs", 0);

    /** Durable subscriptions that a topic has from the beginning: their {@link KeyFilter}s by name. */
    public static final QueueOption<TextMap> SUBSCRIPTIONS =
            new QueueOption<>(V1, 12, "subscriptions", TextMap.class, TextMap.EMPTY, TextMap::parse);

    /** How many consumers of a subscription get messages. */
    public static final QueueOption<ConsumerMode> CONSUMER_MODE =
            new QueueOption<>(V1, 13, "consumerMode", ConsumerMode.class, ConsumerMode.SHARED, ConsumerMode::ofLabel);

    /** Name of the header whose value tells repeats of a message, or empty: none are looked for. */
    public static final QueueOption<String> DEDUPE_HEADER =
            new QueueOption<>(V1, 14, "dedupeHeader", String.class, "", Function.identity());

    /** How long after a message its repeats are found, in ms. */
    public static final QueueOption<Long> DEDUPE_WINDOW_MS = number(V1, 15, "dedupeWindowMs", 300_000);

    /** Among which messages repeats are looked for. */
    public static final QueueOption<DedupeScope> DEDUPE_SCOPE =
            new QueueOption<>(V1, 16, "dedupeScope", DedupeScope.class, DedupeScope.QUEUE, DedupeScope::ofLabel);

    /** By what messages wait in lanes that take turns: {@code key}, {@code header:NAME}, or empty for one line. */
    public static final QueueOption<String> FAIR_BY =
            new QueueOption<>(V1, 17, "fairBy", String.class, "", Function.identity());

    /** Whether messages of a higher priority go first. */
    public static final QueueOption<Boolean> PRIORITY =
            new QueueOption<>(V1, 18, "priority", Boolean.class, false, QueueOption::parseFlag);

    /** How much longer a message may have waited than one of the next priority and still come after it, in ms. */
    public static final QueueOption<Long> PRIORITY_AGE_MS = number(V1, 19, "priorityAgeMs", 10_000);

    /**
     * Time that a consumer has for the oldest of its messages before that returns as failed, in ms; 0 for no limit. The
     * others do not count: it may not have begun with them.
     */
    public static final QueueOption<Long> ACK_TIMEOUT_MS = number(V1, 20, "ackTimeoutMs", 0);

    /** Whether messages are kept and none is given out. */
    public static final QueueOption<Boolean> PAUSED =
            new QueueOption<>(V1, 21, "paused", Boolean.class, false, QueueOption::parseFlag);

    /** How long a stream keeps a message, in ms; 0 for no limit. */
    public static final QueueOption<Long> MAX_AGE_MS = number(V3, 22, "maxAgeMs", 0);

    /** The durable subscription that consumers join if they name none. It is the one that a work queue has. */
    public static final QueueOption<String> DEFAULT_SUBSCRIPTION =
            new QueueOption<>(V3, 23, "defaultSubscription", String.class, "", Function.identity());

    /** {@code header:NAME} if that header takes the place of the key in {@link #ORDER_BY_KEY}, else empty. */
    public static final QueueOption<String> ORDER_BY =
            new QueueOption<>(V3, 24, "orderBy", String.class, "", Function.identity());

    /** How a topic reads keys and filters. With {@code mqtt} it also keeps retained messages. */
    public static final QueueOption<KeySyntax> KEY_SYNTAX =
            new QueueOption<>(V3, 25, "keySyntax", KeySyntax.class, KeySyntax.DOTS, KeySyntax::ofLabel);
    /** Selectors of the {@link #SUBSCRIPTIONS} that have one, by name. */
    public static final QueueOption<TextMap> SELECTORS =
            new QueueOption<>(V3, 26, "selectors", TextMap.class, TextMap.EMPTY, TextMap::parse);

    /** The name that clients of another protocol use, if it is not valid here; see {@link MappedNames}. */
    public static final QueueOption<String> ALIAS =
            new QueueOption<>(V3, 27, "alias", String.class, "", Function.identity());

    /** How receives of SQS treat keys: in {@code strict} order of arrival, or as Amazon's {@code sqs} does. */
    public static final QueueOption<String> FIFO_RULE = choice(V4, 28, "fifoRule", "strict", "sqs");

    /**
     * Whether a topic of MQTT is to {@code bound} what waits for absent clients, or to {@code keep} it, as if empty.
     */
    public static final QueueOption<String> ABSENT_SESSIONS =
            new QueueOption<>(V4, 29, "absentSessions", String.class, "", text -> {
                if (!text.matches("|keep|bound")) {
                    throw new IllegalArgumentException("absentSessions must be keep or bound, is " + text);
                }
                return text;
            });

    /**
     * Which time to live holds for a message that has its own: {@code own}, or {@code least} of that and the queue's.
     */
    public static final QueueOption<String> TTL_RULE = choice(V3, 30, "ttlRule", "own", "least");

    /** Which messages count towards the bounds of a work queue: {@code all}, or {@code ready} ones only. */
    public static final QueueOption<String> BOUNDS = choice(V3, 31, "bounds", "all", "ready");

    /**
     * The exchange that gets the failed, discarded, expired and pushed-out messages of a work queue; empty for none.
     */
    public static final QueueOption<String> DEAD_LETTER_EXCHANGE =
            new QueueOption<>(V3, 32, "deadLetterExchange", String.class, "", Function.identity());

    /** Their new routing key, or {@link #EMPTY_KEY}; empty if they keep theirs. */
    public static final QueueOption<String> DEAD_LETTER_KEY =
            new QueueOption<>(V3, 33, "deadLetterKey", String.class, "", Function.identity());

    /** Whose {@link #PRIORITY} counts: that of {@code all} messages, or of {@code keyless} ones only. */
    public static final QueueOption<String> PRIORITY_FOR = choice(V3, 34, "priorityFor", "all", "keyless");

    /**
     * What a full queue refuses of a message from an exchange: its own {@code copy}, or the {@code message} for all
     * queues. With {@code dead-letter}, the refused copy goes to the {@link #DEAD_LETTER_EXCHANGE}. {@code auto} is
     * {@code copy}, but {@code message} for a queue that was made before format version 4.
     */
    public static final QueueOption<String> REFUSAL =
            choice(V4, 35, "refusal", "auto", "copy", "message", "dead-letter");

    /**
     * Whether {@link #MAX_BYTES} counts {@code bodies} or whole {@code messages}, where {@link #BOUNDS} is {@code
     * ready}. {@code auto} is {@code bodies}, but {@code messages} for a queue that was made before format version 4.
     */
    public static final QueueOption<String> MAX_BYTES_OF = choice(V4, 36, "maxBytesOf", "auto", "bodies", "messages");

    /**
     * Whether a message that had all its failures is to {@code stay} in a queue that names no place for dead letters,
     * or to become a {@code dead-letter} in {@link #DEFAULT_DEAD_LETTER_QUEUE}.
     */
    public static final QueueOption<String> POISON = choice(V4, 39, "poison", "stay", "dead-letter");

    /**
     * Whether a suspect message keeps others from its consumer until it is {@code settled}, or for a {@code timed}
     * trial. Empty means the latter, except in queues that were made before format version 4.
     */
    public static final QueueOption<String> SUSPECT_RULE =
            new QueueOption<>(V4, 40, "suspectRule", String.class, "", text -> {
                if (!text.matches("|timed|settled")) {
                    throw new IllegalArgumentException("suspectRule must be timed or settled, is " + text);
                }
                return text;
            });

    /** The queue of each group for {@link #POISON}. */
    public static final String DEFAULT_DEAD_LETTER_QUEUE = "amq.dead-letters";

    /** Whether a key of {@link #ORDER_BY_KEY} stays with its consumer, which settles each message by itself. */
    public static final QueueOption<Boolean> STICKY_KEYS =
            new QueueOption<>(V4, 43, "stickyKeys", Boolean.class, false, QueueOption::parseFlag);

    /** What the outcomes of receivers of AMQP 1.0 mean: {@code plain} settlements, or what {@code jms} expects. */
    public static final QueueOption<String> OUTCOME_RULE = choice(V4, 44, "outcomeRule", "plain", "jms");

    /** Into how many {@link Partitions} the queue is divided. */
    public static final QueueOption<Long> PARTITIONS = number(V4, 46, "partitions", 1);

    /** The highest {@link #PRIORITY} that the queue tells apart, up to 255. Higher ones count as this one. */
    public static final QueueOption<Long> MAX_PRIORITY = number(V4, 49, "maxPriority", 9);
    /** How priorities take turns: by {@code age}, in {@code strict} order, or as two levels that {@code share}. */
    public static final QueueOption<String> PRIORITY_RULE = choice(V4, 50, "priorityRule", "age", "strict", "share");

    /** Whether a stream removes each message that a later one of its key has replaced. */
    public static final QueueOption<Boolean> COMPACT =
            new QueueOption<>(V4, 51, "compact", Boolean.class, false, QueueOption::parseFlag);

    /** How long a tombstone stays after compaction has removed the older messages of its key, in ms. */
    public static final QueueOption<Long> TOMBSTONE_MS = number(V4, 52, "tombstoneMs", 86_400_000);

    /** How old a message must be before compaction looks at it, in ms. */
    public static final QueueOption<Long> COMPACTION_LAG_MS = number(V4, 53, "compactionLagMs", 0);

    /** Whether the retention of a stream spares the messages that a durable subscription has not acked. */
    public static final QueueOption<Boolean> KEEP_UNACKED =
            new QueueOption<>(V6, 54, "keepUnacked", Boolean.class, false, QueueOption::parseFlag);

    /** The {@link SubscriptionMode}s of the declared subscriptions that have one, by name. */
    public static final QueueOption<TextMap> MODES =
            new QueueOption<>(V6, 55, "modes", TextMap.class, TextMap.EMPTY, TextMap::parse);

    /** Whether a new consumer gets a share of the {@link #STICKY_KEYS} of the other consumers. */
    public static final QueueOption<Boolean> BALANCE_KEYS =
            new QueueOption<>(V7, 56, "balanceKeys", Boolean.class, false, QueueOption::parseFlag);

    /** Whether a stream with {@link #KEEP_UNACKED} removes acked messages early when its tenant needs the storage. */
    public static final QueueOption<Boolean> EVICT_ACKED =
            new QueueOption<>(V7, 59, "evictAcked", Boolean.class, false, QueueOption::parseFlag);

    /** Two quotation marks: the {@link #DEAD_LETTER_KEY} that removes the key. */
    public static final String EMPTY_KEY = "\"\"";

    /** Every option, by ascending tag. */
    public static final List<QueueOption<?>> ALL = List.of(
            MAX_MESSAGES,
            MAX_BYTES,
            OVERFLOW,
            MAX_DELIVERIES,
            DEAD_LETTER_QUEUE,
            TTL_MS,
            ORDER_BY_KEY,
            REDELIVERY_DELAY_MS,
            MAX_REDELIVERY_DELAY_MS,
            FORM,
            DELAY_MS,
            SUBSCRIPTIONS,
            CONSUMER_MODE,
            DEDUPE_HEADER,
            DEDUPE_WINDOW_MS,
            DEDUPE_SCOPE,
            FAIR_BY,
            PRIORITY,
            PRIORITY_AGE_MS,
            ACK_TIMEOUT_MS,
            PAUSED,
            MAX_AGE_MS,
            DEFAULT_SUBSCRIPTION,
            ORDER_BY,
            KEY_SYNTAX,
            SELECTORS,
            ALIAS,
            FIFO_RULE,
            ABSENT_SESSIONS,
            TTL_RULE,
            BOUNDS,
            DEAD_LETTER_EXCHANGE,
            DEAD_LETTER_KEY,
            PRIORITY_FOR,
            REFUSAL,
            MAX_BYTES_OF,
            POISON,
            SUSPECT_RULE,
            STICKY_KEYS,
            OUTCOME_RULE,
            PARTITIONS,
            MAX_PRIORITY,
            PRIORITY_RULE,
            COMPACT,
            TOMBSTONE_MS,
            COMPACTION_LAG_MS,
            KEEP_UNACKED,
            MODES,
            BALANCE_KEYS,
            EVICT_ACKED);

    /**
     * The options that only imitate another broker or an older format. The console, the help and the manual show them
     * apart. This list is closed: a protocol's peculiarity belongs in its adapter.
     */
    public static final List<QueueOption<?>> COMPATIBILITY = List.of(
            FIFO_RULE,
            ABSENT_SESSIONS,
            TTL_RULE,
            BOUNDS,
            PRIORITY_FOR,
            REFUSAL,
            MAX_BYTES_OF,
            POISON,
            SUSPECT_RULE,
            STICKY_KEYS,
            OUTCOME_RULE,
            PRIORITY_RULE);

    private final int since;
    private final int tag;
    private final String label;
    private final Class<T> type;
    private final T standard;
    private final Function<String, T> parser;

    /** @param parser reads what {@code toString} of a value writes, or throws IllegalArgumentException */
    private QueueOption(int since, int tag, String label, Class<T> type, T standard, Function<String, T> parser) {
        this.since = since;
        this.tag = tag;
        this.label = label;
        this.type = type;
        this.standard = standard;
        this.parser = parser;
    }

    private static QueueOption<Long> number(int since, int tag, String label, long standard) {
        return new QueueOption<>(since, tag, label, Long.class, standard, Long::valueOf);
    }

    private static QueueOption<String> choice(int since, int tag, String label, String standard, String... others) {
        return new QueueOption<>(since, tag, label, String.class, standard, text -> {
            if (!text.equals(standard) && !List.of(others).contains(text)) {
                throw new IllegalArgumentException(
                        label + " must be " + standard + " or " + String.join(" or ", others) + ", is " + text);
            }
            return text;
        });
    }

    static Boolean parseFlag(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException("neither true nor false: " + text);
        }
        return text.equals("true");
    }

    int tag() {
        return tag;
    }

    /** Its name in JSON. */
    public String label() {
        return label;
    }

    T standard() {
        return standard;
    }

    /** The {@link FormatVersion} from which on it may be set. */
    int since() {
        return since;
    }

    /** The {@link FormatVersion} from which on it may have that value. */
    int since(Object value) {
        return value instanceof Versioned versioned ? Math.max(since, versioned.since()) : since;
    }

    T cast(Object value) {
        return type.cast(value);
    }

    /** @throws IllegalArgumentException for what is no value of this option */
    T parse(String text) {
        return parser.apply(text);
    }

    @Override
    public String toString() {
        return label;
    }
}
