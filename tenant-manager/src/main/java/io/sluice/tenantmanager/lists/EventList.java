package io.sluice.tenantmanager.lists;

import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the recent operational events of all nodes through {@link NodeLists}, such as a reached limit or a change of
 * leader. If several nodes report the same event, it merges the reports into one. Safe for any thread.
 */
public final class EventList {
    private static final String NAME = "events";

    /** Equal events that are less than this time apart are merged. */
    private static final long MERGE_WINDOW_MS = 60_000;

    /**
     * The substitutes for kinds that nodes of format 3 lack. Such a node would fail its whole list for an unknown kind.
     */
    private static final Map<Event.Kind, Event.Kind> IN_FORMAT_3 = Map.of(
            Event.Kind.CLIENT_REFUSED, Event.Kind.CLIENT_CLOSED, Event.Kind.NODE_UNHEALTHY, Event.Kind.NODE_CUT_OFF);

    /** The substitutes for kinds that nodes of formats 4 and 5 lack. */
    private static final Map<Event.Kind, Event.Kind> IN_FORMAT_4 = Map.of(
            Event.Kind.CLIENT_TIMED_OUT,
            Event.Kind.CLIENT_REFUSED,
            Event.Kind.TRANSACTION_TIMED_OUT,
            Event.Kind.CLIENT_REFUSED,
            Event.Kind.CONSUMER_HUNG,
            Event.Kind.CLIENT_REFUSED,
            Event.Kind.LINK_STALLED,
            Event.Kind.FORWARDING_STALLED,
            Event.Kind.PREPARED_PARKED,
            Event.Kind.FORWARDING_STALLED,
            Event.Kind.RETENTION_HELD,
            Event.Kind.FORWARDING_STALLED,
            Event.Kind.LINK_GAP,
            Event.Kind.MESSAGES_DROPPED);

    /** The substitutes for kinds that nodes of format 6 lack. */
    private static final Map<Event.Kind, Event.Kind> IN_FORMAT_6 = Map.of(
            Event.Kind.ACKED_EVICTED,
            Event.Kind.MESSAGES_DROPPED,
            Event.Kind.OCCURRENCES_SKIPPED,
            Event.Kind.MESSAGES_DROPPED,
            Event.Kind.WORK_PAUSED,
            Event.Kind.FORWARDING_STALLED,
            Event.Kind.SETTING_IGNORED,
            Event.Kind.CLIENT_REFUSED);

    private final NodeLists lists;

    /** @param own the events of this node */
    public EventList(NodeLists lists, Events own) {
        this.lists = lists;
        lists.serve(NAME, query -> Future.succeededFuture(find(own, query)));
    }

    /**
     * The filter of a search for events.
     *
     * @param tenant a tenant's name, or empty for the events of the cluster and of all tenants
     * @param kind a {@link Event.Kind#label}, or empty for all kinds
     * @param text lower-case text that the events must contain, or empty
     * @param beforeMs selects the events that last occurred before this time
     * @param most the maximum number of events from each node
     */
    public record Search(String tenant, String kind, String text, long beforeMs, int most) {
        private boolean matches(Event event) {
            return event.lastMs() < beforeMs
                    && (kind.isEmpty() || kind.equals(event.kind().label()))
                    && (event.tenant() + " " + event.subject() + " " + event.text())
                            .toLowerCase(Locale.ROOT)
                            .contains(text);
        }
    }

    private static JsonArray find(Events own, JsonObject query) {
        Search search = new Search(
                query.getString("tenant"),
                query.getString("kind"),
                query.getString("text"),
                query.getLong("before"),
                query.getInteger("most"));
        String tenant = search.tenant().isEmpty() ? null : search.tenant();
        Predicate<Event> wanted = search::matches;
        JsonArray rows = new JsonArray();
        own.find(tenant, wanted, search.most()).forEach(event -> rows.add(row(event)));
        return rows;
    }

    private static JsonObject row(Event event) {
        Event.Kind inFormat6 = IN_FORMAT_6.getOrDefault(event.kind(), event.kind());
        Event.Kind inFormat4 = IN_FORMAT_4.getOrDefault(inFormat6, inFormat6);
        Event.Kind inFormat3 = IN_FORMAT_3.getOrDefault(inFormat4, inFormat4);
        JsonObject row = JsonObject.of("kind", inFormat3.label());
        if (inFormat4 != inFormat3) {
            row.put("kindInFormat4", inFormat4.label());
        }
        if (inFormat6 != inFormat4) {
            row.put("kindInFormat6", inFormat6.label());
        }
        if (event.kind() != inFormat6) {
            row.put("kindInFormat7", event.kind().label());
        }
        return row.put("tenant", event.tenant())
                .put("subject", event.subject())
                .put("text", event.text())
                .put("began", event.beganMs())
                .put("last", event.lastMs())
                .put("count", event.count());
    }

    private static Event event(JsonObject row) {
        String older = row.getString("kindInFormat6", row.getString("kindInFormat4", row.getString("kind")));
        String label = row.getString("kindInFormat7", older);
        return new Event(
                Event.Kind.valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_')),
                row.getString("tenant"),
                row.getString("subject"),
                row.getString("text"),
                row.getLong("began"),
                row.getLong("last"),
                row.getLong("count"));
    }

    /** Returns the matching events of all nodes, the most recent first. */
    public Future<List<Event>> find(Search search) {
        return lists.ask(
                        NAME,
                        new JsonObject()
                                .put("tenant", search.tenant())
                                .put("kind", search.kind())
                                .put("text", search.text())
                                .put("before", search.beforeMs())
                                .put("most", search.most()))
                .map(answer ->
                        merged(answer.rows().stream().map(EventList::event).toList()));
    }

    static List<Event> merged(List<Event> all) {
        List<Event> merged = new ArrayList<>();
        Map<String, Integer> places = new HashMap<>();
        for (Event event : all.stream()
                .sorted(Comparator.comparingLong(Event::lastMs).reversed())
                .toList()) {
            String what = event.kind() + event.tenant() + "/" + event.text();
            Integer place = places.get(what);
            if (place != null && merged.get(place).beganMs() - event.lastMs() < MERGE_WINDOW_MS) {
                merged.set(place, merge(merged.get(place), event));
            } else {
                places.put(what, merged.size());
                merged.add(event);
            }
        }
        return merged;
    }

    /**
     * Merges two reports of one event. Counts of a tenant's event are added, since each node counts its own part. For
     * the cluster's events the maximum is taken, since each node counts all.
     */
    private static Event merge(Event one, Event other) {
        return new Event(
                one.kind(),
                one.tenant(),
                one.subject(),
                one.text(),
                Math.min(one.beganMs(), other.beganMs()),
                Math.max(one.lastMs(), other.lastMs()),
                one.tenant().isEmpty() ? Math.max(one.count(), other.count()) : one.count() + other.count());
    }
}
