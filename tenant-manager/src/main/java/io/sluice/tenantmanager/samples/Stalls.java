package io.sluice.tenantmanager.samples;

import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stuck queues and the stalled links of one node or of the cluster, for the operator's overview. A node sends its
 * own with its sample, in the JSON that the admin API shows too. Treat it as immutable.
 */
public record Stalls(Listing queues, Listing links) {
    static final Stalls NONE = new Stalls(Listing.EMPTY, Listing.EMPTY);

    /** The limit of each list, which keeps a sample small however many queues are stuck. */
    static final int MAX_NAMED = 50;

    private static final int MAX_NAMED_IN_FINDING = 3;
    private static final String QUEUES = "stuckQueues";
    private static final String LINKS = "stalledLinks";
    private static final String TENANT = "tenant";
    private static final String NAME = "name";
    private static final String AGE = "ageMs";

    /**
     * @param named the oldest of each tenant, then the second oldest of each, and so on
     * @param count includes those that are not named
     */
    public record Listing(List<JsonObject> named, long count) {
        static final Listing EMPTY = new Listing(List.of(), 0);

        /** Partitions on several shards report the same queue, and two nodes can run one link for a moment. */
        static Listing of(Stream<JsonObject> rows, long omittedCount) {
            record Turn(JsonObject row, int round) {}
            Map<String, JsonObject> distinct = new LinkedHashMap<>();
            rows.sorted(Comparator.comparingLong(row -> -row.getLong(AGE)))
                    .forEachOrdered(row -> distinct.putIfAbsent(label(row), row));
            Map<String, Integer> rounds = new HashMap<>();
            List<Turn> turns = new ArrayList<>();
            distinct.values()
                    .forEach(row -> turns.add(new Turn(row, rounds.merge(row.getString(TENANT), 1, Integer::sum))));
            turns.sort(Comparator.comparingInt(Turn::round));
            return new Listing(turns.stream().limit(MAX_NAMED).map(Turn::row).toList(), turns.size() + omittedCount);
        }

        private static Listing merge(List<Listing> all) {
            return of(
                    all.stream().flatMap(each -> each.named.stream()),
                    all.stream()
                            .mapToLong(each -> each.count - each.named.size())
                            .sum());
        }

        private static Listing read(JsonObject sample, String field) {
            JsonObject json = sample.getJsonObject(field);
            return json == null
                    ? EMPTY
                    : new Listing(
                            json.getJsonArray("named").stream()
                                    .map(JsonObject.class::cast)
                                    .toList(),
                            json.getLong("count"));
        }

        private JsonObject toJson() {
            return JsonObject.of("count", count, "named", new JsonArray(named));
        }

        private String names() {
            String first = named.stream()
                    .limit(MAX_NAMED_IN_FINDING)
                    .map(Stalls::label)
                    .collect(Collectors.joining(", "));
            long moreCount = count - Math.min(named.size(), MAX_NAMED_IN_FINDING);
            return moreCount > 0 ? String.format(Locale.ROOT, "%s and %,d more", first, moreCount) : first;
        }

        private String counted(String noun, String state) {
            // A queue with partitions may count more than once if it is not named.
            String about = count > named.size() ? "about " : "";
            return about
                    + String.format(Locale.ROOT, count == 1 ? "%,d %s is %s" : "%,d %ss are %s", count, noun, state);
        }
    }

    /** Returns those of one node. */
    public static Stalls of(StuckQueues queues, List<LinkStatus> links) {
        return new Stalls(
                Listing.of(queues.named().stream().map(Stalls::row), queues.omittedCount()),
                Listing.of(
                        links.stream()
                                .map(link ->
                                        JsonObject.of(TENANT, link.reader(), NAME, link.name(), AGE, link.stalledMs())),
                        0));
    }

    private static JsonObject row(StuckQueues.Item queue) {
        JsonObject row = JsonObject.of(TENANT, queue.tenant(), NAME, queue.address(), AGE, queue.ageMs())
                .put("cause", queue.cause().name().toLowerCase(Locale.ROOT));
        return queue.subscription().isEmpty() ? row : row.put("subscription", queue.subscription());
    }

    /** Has no text that a client chose freely, so a terminal can print it. */
    private static String label(JsonObject row) {
        return row.getString(NAME) + " of " + row.getString(TENANT);
    }

    static Stalls merge(List<Stalls> ofNodes) {
        return new Stalls(
                Listing.merge(ofNodes.stream().map(Stalls::queues).toList()),
                Listing.merge(ofNodes.stream().map(Stalls::links).toList()));
    }

    /** A node of an earlier release reports none. */
    static Stalls read(JsonObject sample) {
        return new Stalls(Listing.read(sample, QUEUES), Listing.read(sample, LINKS));
    }

    /** Adds the two lists to a sample or a response, and returns it. Nodes of earlier releases ignore them. */
    public JsonObject addTo(JsonObject json) {
        return json.put(QUEUES, queues.toJson()).put(LINKS, links.toJson());
    }

    /** Returns one finding for the queues and the links, if there are any. */
    public Optional<Finding> finding() {
        List<String> titles = new ArrayList<>();
        List<String> details = new ArrayList<>();
        if (queues.count > 0) {
            titles.add(queues.counted("queue", "stuck"));
            details.add("Check the consumers of " + queues.names() + ".");
        }
        if (links.count > 0) {
            titles.add(links.counted("link", "stalled"));
            details.add("Check the link" + (links.count == 1 ? " " : "s ") + links.names() + ".");
        }
        Finding.Kind kind = queues.count > 0 ? Finding.Kind.QUEUE_STUCK : Finding.Kind.LINK_STALLED;
        return titles.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.of(
                        kind,
                        String.join(", and ", titles).replaceFirst("^about", "About"),
                        String.join(" ", details)));
    }
}
