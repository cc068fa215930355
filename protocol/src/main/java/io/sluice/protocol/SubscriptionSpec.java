package io.sluice.protocol;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which subscription of a topic a consumer wants, and how it is made if it does not exist.
 *
 * @param name empty for one that the consumer has for itself, and for the only one of a work queue
 * @param filter a {@link KeyFilter}; empty for the one that the subscription has, or for all messages
 * @param durable whether it stays when its last consumer goes
 * @param where a selector that messages must match; empty for the one that the subscription has, or for none
 * @param start where it begins if it is new
 * @param expireAfterMs how long a durable one stays while nobody uses it; 0 leaves that as it is, at first for ever
 * @param exclusive whether this consumer must be the only one for as long as it stays
 * @param seek whether a subscription of a stream moves to {@code start} also if it exists
 * @param presence not 0 if it is {@link #owned}; in a command, the sender of the connection's presence
 * @param mode a subscription with another mode changes to this one, which is refused while it is in use
 * @param rank the priority of this consumer among the others
 */
public record SubscriptionSpec(
        String name,
        String filter,
        boolean durable,
        String where,
        StartPosition start,
        long expireAfterMs,
        boolean exclusive,
        boolean seek,
        long presence,
        SubscriptionMode mode,
        ConsumerRank rank) {
    public static final SubscriptionSpec NONE = new SubscriptionSpec("", "", false);

    /** The {@link FormatVersion} that brought {@link #options}. */
    public static final int OPTIONS_SINCE = FormatFeature.SUBSCRIPTION_OPTIONS.since();

    /** Before {@link FormatFeature#LARGE_SELECTORS}. */
    public static final int MAX_WHERE_CHARS = Selector.MAX_CHARS;

    /** One without {@link #options}. */
    public SubscriptionSpec(String name, String filter, boolean durable) {
        this(
                name,
                filter,
                durable,
                "",
                StartPosition.DEFAULT,
                /* expireAfterMs= */ 0,
                /* exclusive= */ false,
                /* seek= */ false);
    }

    /** One that no presence owns. */
    public SubscriptionSpec(
            String name,
            String filter,
            boolean durable,
            String where,
            StartPosition start,
            long expireAfterMs,
            boolean exclusive,
            boolean seek) {
        this(name, filter, durable, where, start, expireAfterMs, exclusive, seek, /* presence= */ 0);
    }

    /** One that names no mode. */
    public SubscriptionSpec(
            String name,
            String filter,
            boolean durable,
            String where,
            StartPosition start,
            long expireAfterMs,
            boolean exclusive,
            boolean seek,
            long presence) {
        this(name, filter, durable, where, start, expireAfterMs, exclusive, seek, presence, SubscriptionMode.DEFAULT);
    }

    /** One for a consumer with the default rank. */
    public SubscriptionSpec(
            String name,
            String filter,
            boolean durable,
            String where,
            StartPosition start,
            long expireAfterMs,
            boolean exclusive,
            boolean seek,
            long presence,
            SubscriptionMode mode) {
        this(name, filter, durable, where, start, expireAfterMs, exclusive, seek, presence, mode, ConsumerRank.DEFAULT);
    }

    /**
     * If SUBSCRIBE makes this durable subscription of a defined queue, it ends with the presence that the connection
     * has in the group. Without a presence the request is refused. A presence owns at most 1,024 subscriptions.
     */
    public SubscriptionSpec owned() {
        return withPresence(1);
    }

    public SubscriptionSpec withPresence(long value) {
        return new SubscriptionSpec(
                name, filter, durable, where, start, expireAfterMs, exclusive, seek, value, mode, rank);
    }

    public SubscriptionSpec withName(String value) {
        return new SubscriptionSpec(
                value, filter, durable, where, start, expireAfterMs, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withFilter(String value) {
        return new SubscriptionSpec(
                name, value, durable, where, start, expireAfterMs, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withDurable(boolean value) {
        return new SubscriptionSpec(
                name, filter, value, where, start, expireAfterMs, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withWhere(String value) {
        return new SubscriptionSpec(
                name, filter, durable, value, start, expireAfterMs, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withStart(StartPosition value) {
        return new SubscriptionSpec(
                name, filter, durable, where, value, expireAfterMs, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withExpireAfterMs(long value) {
        return new SubscriptionSpec(name, filter, durable, where, start, value, exclusive, seek, presence, mode, rank);
    }

    public SubscriptionSpec withExclusive(boolean value) {
        return new SubscriptionSpec(
                name, filter, durable, where, start, expireAfterMs, value, seek, presence, mode, rank);
    }

    public SubscriptionSpec withSeek(boolean value) {
        return new SubscriptionSpec(
                name, filter, durable, where, start, expireAfterMs, exclusive, value, presence, mode, rank);
    }

    public SubscriptionSpec withMode(SubscriptionMode value) {
        return new SubscriptionSpec(
                name, filter, durable, where, start, expireAfterMs, exclusive, seek, presence, value, rank);
    }

    public SubscriptionSpec withRank(ConsumerRank value) {
        return new SubscriptionSpec(
                name, filter, durable, where, start, expireAfterMs, exclusive, seek, presence, mode, value);
    }

    /** Sets the consumer's {@linkplain ConsumerRank#priority priority}. */
    public SubscriptionSpec withPriority(int value) {
        return withRank(new ConsumerRank(value, rank.memberId()));
    }

    /** Returns the spec with the default {@link #rank}, which describes the consumer and not its subscription. */
    public SubscriptionSpec withoutRank() {
        return rank.isDefault() ? this : withRank(ConsumerRank.DEFAULT);
    }

    public boolean hasOptions() {
        return !where.isEmpty()
                || start.kind() != StartPosition.Kind.DEFAULT
                || expireAfterMs != 0
                || exclusive
                || seek
                || presence != 0
                || mode != SubscriptionMode.DEFAULT
                || !rank.isDefault();
    }

    /** Whether it says more than a name. A pull receive then makes the subscription if that does not exist. */
    public boolean hasFilterOrOptions() {
        return !filter.isEmpty() || hasOptions();
    }

    /** The fields from {@code where} on that are set, as the text of a {@link TextMap}. Frames and commands hold it. */
    public String options() {
        TreeMap<String, String> set = new TreeMap<>();
        set.put("where", where);
        set.put("start", start.toString());
        set.put("expireAfterMs", expireAfterMs == 0 ? "" : Long.toString(expireAfterMs));
        set.put("exclusive", exclusive ? "true" : "");
        set.put("seek", seek ? "true" : "");
        set.put("presence", presence == 0 ? "" : Long.toString(presence));
        set.put("mode", mode.text());
        set.put("priority", rank.priority() == 0 ? "" : Integer.toString(rank.priority()));
        set.put("memberId", rank.memberId() == 0 ? "" : Long.toString(rank.memberId()));
        set.values().removeIf(String::isEmpty);
        return new TextMap(set).toString();
    }

    /** @throws IllegalArgumentException for a text that {@link #options} of this release does not write */
    public SubscriptionSpec withOptions(String text) {
        SubscriptionSpec spec = this;
        for (Map.Entry<String, String> option : TextMap.parse(text).entries().entrySet()) {
            String value = option.getValue();
            spec = switch (option.getKey()) {
                case "where" -> spec.withWhere(value);
                case "start" -> spec.withStart(StartPosition.parse(value));
                case "expireAfterMs" -> spec.withExpireAfterMs(Long.parseLong(value));
                case "presence" -> spec.withPresence(Long.parseLong(value));
                case "seek" -> spec.withSeek(QueueOption.parseFlag(value));
                case "exclusive" -> spec.withExclusive(QueueOption.parseFlag(value));
                case "mode" -> spec.withMode(SubscriptionMode.parse(value));
                case "priority" -> spec.withPriority(Integer.parseInt(value));
                case "memberId" -> spec.withRank(new ConsumerRank(spec.rank.priority(), Long.parseLong(value)));
                default -> throw new IllegalArgumentException("unknown subscription option " + option.getKey());
            };
        }
        return spec;
    }

    /** Why a cluster with that {@link FormatVersion} cannot take one that has no other problem, or null. */
    public @Nullable String problemInVersion(int version) {
        if (start.kind() == StartPosition.Kind.LAST && !FormatFeature.START_AT_LAST.isIn(version)) {
            return "not all nodes allow the start 'last' yet: " + FormatVersion.REMEDY;
        }
        if (mode != SubscriptionMode.DEFAULT && !FormatFeature.SUBSCRIPTION_MODES.isIn(version)) {
            return "not all nodes allow a subscription's mode yet: " + FormatVersion.REMEDY;
        }
        if (!rank.isDefault() && !FormatFeature.CONSUMER_PRIORITIES.isIn(version)) {
            return "not all nodes allow consumer priorities yet: " + FormatVersion.REMEDY;
        }
        return FormatFeature.LARGE_SELECTORS.isIn(version) ? null : Selector.problem(where, version);
    }

    /** As {@link #problem}, for a pull receive. Its subscription is durable if it has a name. */
    public @Nullable String pullProblem() {
        if (seek) {
            return "a pull receive cannot seek: use a consumer or the admin API";
        }
        if (mode == SubscriptionMode.SINGLE) {
            return "a pull receive cannot have mode single: use a consumer";
        }
        if (!rank.isDefault()) {
            return "a pull receive cannot have a consumer priority: use a consumer";
        }
        return exclusive
                ? "a pull receive cannot be exclusive: use a consumer"
                : withDurable(!name.isEmpty()).problem();
    }

    /** What is wrong with it, for people, or null. A filter with a slash may have either {@link KeySyntax}. */
    public @Nullable String problem() {
        return problem(filter.contains("/") && KeyFilter.problem(filter) != null ? KeySyntax.MQTT : KeySyntax.DOTS);
    }

    /** The same for a subscription of MQTT sessions; see {@link KeySyntax#sessionProblem}. */
    public @Nullable String sessionProblem() {
        String problem = filter.isEmpty() ? null : KeySyntax.sessionProblem(filter);
        return problem == null ? withFilter("").problem() : problem;
    }

    /** The same for a queue with that syntax. */
    public @Nullable String problem(KeySyntax syntax) {
        if (seek && start.kind() == StartPosition.Kind.DEFAULT) {
            return "seek needs a start: earliest, latest, an offset or a time";
        }
        if (expireAfterMs < 0 || expireAfterMs > MessageValidator.MAX_DURATION_MS) {
            return "expireAfterMs must be 0 to " + MessageValidator.MAX_DURATION_MS + ", is " + expireAfterMs;
        }
        if (expireAfterMs > 0 && !durable) {
            return "expireAfterMs needs a durable subscription with a name: others end with their last consumer";
        }
        String problem = filter.isEmpty() ? null : syntax.problem(filter);
        problem = problem == null ? Selector.problem(where) : problem;
        if (problem != null || name.isEmpty()) {
            return problem == null && durable ? "a durable subscription needs a name" : problem;
        }
        problem = Names.problem("subscription name", name);
        return problem == null ? null : problem + "; " + MappedNames.SUBSCRIPTION_HINT;
    }
}
