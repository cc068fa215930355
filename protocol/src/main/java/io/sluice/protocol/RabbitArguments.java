package io.sluice.protocol;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a queue of RabbitMQ, translated.
 *
 * @param options with these, the queue behaves as the arguments say
 * @param expiresMs {@code x-expires}; 0 without it
 * @param known the arguments that have an effect, as text; without the queue type "classic". A later declaration must
 *     repeat them, except for {@link #CONSUMER_TIMEOUT}
 * @param ignored names of the arguments that have no effect
 */
public record RabbitArguments(
        QueueOptions options, long expiresMs, SortedMap<String, String> known, List<String> ignored) {
    public static final String QUEUE_TYPE = "x-queue-type";

    /** Sets {@code ackTimeoutMs}. An invalid value is ignored, because earlier releases accepted every value. */
    public static final String CONSUMER_TIMEOUT = "x-consumer-timeout";

    /** The label of a defined queue that holds its {@link #note}. */
    public static final String LABEL = "amqp091";

    /** The {@code maxDeliveries} of a classic queue. */
    public static final long NO_DELIVERY_LIMIT = 1_000_000;

    static final long QUORUM_DELIVERY_LIMIT = 20;
    static final long MAX_LENGTH = 1_000_000_000_000_000L;
    /** The greatest {@code ackTimeoutMs} that the admin API accepts, so that an exported queue can be applied. */
    private static final long MAX_TIMEOUT_MS = 86_400_000;

    private static final Pattern AGE = Pattern.compile("(\\d{1,12})([YMDhms])");

    /**
     * Translates arguments.
     *
     * @param arguments whole numbers of any width, booleans and strings
     * @throws IllegalArgumentException with cause and remedy, for a value that is invalid or has no counterpart
     */
    public static RabbitArguments of(Map<String, ? extends @Nullable Object> arguments) {
        return new Translation(arguments).run();
    }

    /** Returns the record of a declaration: its flags and {@link #known} arguments, one on each line. */
    public String note(boolean durable, boolean autoDelete) {
        TreeMap<String, String> note = new TreeMap<>(known);
        note.put("durable", Boolean.toString(durable));
        note.put("auto_delete", Boolean.toString(autoDelete));
        return new TextMap(note).toString();
    }

    /** RabbitMQ's limit counts the deliveries after the first. */
    static long maxDeliveries(long limit) {
        return limit < 0 || limit >= NO_DELIVERY_LIMIT ? NO_DELIVERY_LIMIT : limit + 1;
    }

    /** Translated options for a cluster at that {@link FormatVersion}, which may not know them all. */
    public static QueueOptions inVersion(QueueOptions options, int version) {
        QueueOptions known =
                FormatFeature.DEFAULT_DEAD_LETTERS.isIn(version) ? options : options.with(QueueOption.POISON, "stay");
        return FormatFeature.PRIORITY_LEVELS.isIn(version)
                ? known
                : known.with(QueueOption.PRIORITY, options.has(QueueOption.PRIORITY_AGE_MS))
                        .with(QueueOption.PRIORITY_RULE, QueueOption.PRIORITY_RULE.standard())
                        .with(QueueOption.MAX_PRIORITY, QueueOption.MAX_PRIORITY.standard());
    }

    /** Returns a {@link #note} for a cluster at that version. Older nodes would compare the consumer timeout. */
    public static String noteInVersion(String note, int version) {
        if (FormatFeature.TIMED_PULLS.isIn(version) || !note.contains(CONSUMER_TIMEOUT)) {
            return note;
        }
        TreeMap<String, String> entries = new TreeMap<>(TextMap.parse(note).entries());
        entries.remove(CONSUMER_TIMEOUT);
        return new TextMap(entries).toString();
    }

    /** Returns the {@link #CONSUMER_TIMEOUT} of a queue's or consumer's arguments; 0 if it is missing or invalid. */
    public static long consumerTimeoutMs(Map<String, ? extends @Nullable Object> arguments) {
        Object value = arguments.get(CONSUMER_TIMEOUT);
        long timeoutMs = value instanceof Long || value instanceof Integer ? ((Number) value).longValue() : 0;
        return timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS ? timeoutMs : 0;
    }

    private static final class Translation {
        private final Map<String, ? extends @Nullable Object> arguments;
        private final SortedMap<String, String> known = new TreeMap<>();
        private QueueOptions options = QueueOptions.DEFAULT;

        Translation(Map<String, ? extends @Nullable Object> arguments) {
            this.arguments = arguments;
        }

        RabbitArguments run() {
            String type = text(QUEUE_TYPE).orElse("classic");
            switch (type) {
                case "classic" -> classic();
                case "quorum" -> quorum();
                case "stream" -> stream();
                default -> throw invalid(QUEUE_TYPE, "use classic, quorum or stream");
            }
            long expiresMs =
                    number("x-expires", 1, MessageValidator.MAX_DURATION_MS).orElse(0L);
            long timeoutMs = consumerTimeoutMs(arguments);
            if (timeoutMs > 0) {
                known.put(CONSUMER_TIMEOUT, Long.toString(timeoutMs));
                set(QueueOption.ACK_TIMEOUT_MS, timeoutMs);
            }
            List<String> ignored = arguments.keySet().stream()
                    .filter(name -> !known.containsKey(name))
                    .sorted()
                    .toList();
            known.remove(QUEUE_TYPE, "classic");
            return new RabbitArguments(options, expiresMs, Collections.unmodifiableSortedMap(known), ignored);
        }

        private void classic() {
            work();
            set(QueueOption.MAX_DELIVERIES, NO_DELIVERY_LIMIT);
            long maxPriority = number("x-max-priority", 0, 255).orElse(-1L);
            if (maxPriority >= 0) {
                set(QueueOption.PRIORITY, true);
                set(QueueOption.PRIORITY_RULE, "strict");
                set(QueueOption.MAX_PRIORITY, Math.max(1, maxPriority));
            }
            if (maxPriority > 0) {
                // Keeps the order strict in a cluster that has no priorityRule yet.
                set(QueueOption.PRIORITY_AGE_MS, MessageValidator.MAX_DURATION_MS);
            }
        }

        private void quorum() {
            work();
            set(QueueOption.PRIORITY, true);
            set(QueueOption.PRIORITY_RULE, "share");
            long limit =
                    number("x-delivery-limit", Long.MIN_VALUE, Long.MAX_VALUE).orElse(QUORUM_DELIVERY_LIMIT);
            set(QueueOption.MAX_DELIVERIES, maxDeliveries(limit));
            set(QueueOption.POISON, "dead-letter");
        }

        private void stream() {
            for (String name : List.of("x-message-ttl", "x-max-length", "x-dead-letter-exchange", "x-expires")) {
                if (arguments.containsKey(name)) {
                    throw invalid(name, "a stream takes x-max-age and x-max-length-bytes");
                }
            }
            set(QueueOption.FORM, GroupForm.STREAM);
            set(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST);
            set(QueueOption.MAX_AGE_MS, text("x-max-age").map(this::ageMs).orElse(MessageValidator.MAX_DURATION_MS));
            number("x-max-length-bytes", 1, MAX_LENGTH).ifPresent(bytes -> set(QueueOption.MAX_BYTES, bytes));
        }

        private long ageMs(String text) {
            Matcher age = AGE.matcher(text);
            if (!age.matches() || Long.parseLong(age.group(1)) == 0) {
                throw invalid("x-max-age", "write a number above 0 and one of Y M D h m s, such as 7D");
            }
            long unitSeconds = switch (age.group(2)) {
                case "Y" -> 365 * 86_400;
                case "M" -> 30 * 86_400;
                case "D" -> 86_400;
                case "h" -> 3_600;
                case "m" -> 60;
                default -> 1;
            };
            return 1000
                    * Math.min(
                            MessageValidator.MAX_DURATION_MS / 1000,
                            unitSeconds * Math.min(Integer.MAX_VALUE, Long.parseLong(age.group(1))));
        }

        private void work() {
            number("x-message-ttl", 0, MessageValidator.MAX_DURATION_MS).ifPresent(ttlMs -> {
                set(QueueOption.TTL_MS, Math.max(1, ttlMs));
                set(QueueOption.TTL_RULE, "least");
            });
            if (value("x-single-active-consumer", Boolean.class, "true or false")
                    .orElse(false)) {
                set(QueueOption.CONSUMER_MODE, ConsumerMode.SINGLE);
            }
            bounds();
            deadLetters();
        }

        private void bounds() {
            long messages = number("x-max-length", 0, MAX_LENGTH).orElse(-1L);
            long bytes = number("x-max-length-bytes", 0, MAX_LENGTH).orElse(-1L);
            String whenFull = text("x-overflow").orElse("drop-head");
            OverflowPolicy overflow = switch (whenFull) {
                case "drop-head" -> OverflowPolicy.DROP_OLDEST;
                case "reject-publish", "reject-publish-dlx" -> OverflowPolicy.REJECT;
                default -> throw invalid("x-overflow", "use drop-head, reject-publish or reject-publish-dlx");
            };
            if (whenFull.equals("reject-publish-dlx")) {
                set(QueueOption.REFUSAL, "dead-letter");
            }
            // A policy may add the bound later.
            if (messages >= 0 || bytes >= 0 || overflow == OverflowPolicy.REJECT) {
                set(QueueOption.MAX_MESSAGES, Math.max(0, messages));
                set(QueueOption.MAX_BYTES, Math.max(0, bytes));
                set(QueueOption.BOUNDS, "ready");
                set(QueueOption.OVERFLOW, overflow);
            }
            if (messages == 0 || bytes == 0) {
                // An option of 0 means no bound. No whole message fits into one byte.
                set(QueueOption.MAX_BYTES, 1L);
                set(QueueOption.MAX_BYTES_OF, "messages");
            }
        }

        private void deadLetters() {
            Optional<String> exchange = text("x-dead-letter-exchange");
            Optional<String> key = text("x-dead-letter-routing-key");
            if (key.isPresent() && exchange.isEmpty()) {
                throw invalid("x-dead-letter-routing-key", "set x-dead-letter-exchange too");
            }
            exchange.ifPresent(
                    name -> set(QueueOption.DEAD_LETTER_EXCHANGE, name.isEmpty() ? ExchangeSpec.DEFAULT_NAME : name));
            key.ifPresent(text -> set(QueueOption.DEAD_LETTER_KEY, text.isEmpty() ? QueueOption.EMPTY_KEY : text));
        }

        private <T> void set(QueueOption<T> option, T value) {
            options = options.with(option, value);
        }

        private Optional<String> text(String name) {
            Optional<String> text = value(name, String.class, "a string");
            String problem = RoutingFields.lengthProblem(text.orElse(""));
            if (problem != null) {
                throw invalid(name, problem);
            }
            return text;
        }

        private Optional<Long> number(String name, long least, long most) {
            return value(name, Number.class, "a whole number").map(number -> {
                long whole = number.longValue();
                if (!number.toString().equals(Long.toString(whole)) || whole < least || whole > most) {
                    throw invalid(name, "use a whole number from " + least + " to " + most);
                }
                return whole;
            });
        }

        private <T> Optional<T> value(String name, Class<T> type, String wanted) {
            if (!arguments.containsKey(name)) {
                return Optional.empty();
            }
            Object value = arguments.get(name);
            if (value == null || !type.isInstance(value)) {
                throw invalid(name, "use " + wanted);
            }
            known.put(name, value.toString());
            return Optional.of(type.cast(value));
        }

        private IllegalArgumentException invalid(String name, String remedy) {
            return new IllegalArgumentException(
                    String.format(Locale.ROOT, "invalid arg '%s' of '%.40s': %s", name, arguments.get(name), remedy));
        }
    }
}
