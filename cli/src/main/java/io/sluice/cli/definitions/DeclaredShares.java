package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.shares.ShareAddresses;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.protocol.KeyFilter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The lists {@code offers} and {@code links} of a tenant's document, each by the names of its entries. */
record DeclaredShares(Map<String, Offer> offers, Map<String, Link> links) {
    static final String OFFERS = "offers";
    static final String LINKS = "links";

    /** The server's limit for each list. The dry run of one entry cannot see the other new ones. */
    private static final int MAX_ENTRIES = 100;

    record Offer(String stream, String to, String filter, boolean history) {
        /** Reads an entry of a file or of the admin API. */
        static Offer of(JsonNode entry) {
            return new Offer(
                    ShareAddresses.queue(text(entry, "stream")),
                    ShareAddresses.tenant(text(entry, "to")),
                    entry.has("filter") ? text(entry, "filter") : KeyFilter.ALL,
                    entry.path("history").asBoolean());
        }

        String name() {
            return "offer of " + stream + " to " + to;
        }
    }

    record Link(String source, String into) {
        /** Reads an entry of a file or of the admin API. */
        static Link of(JsonNode entry) {
            return new Link(ShareAddresses.source(text(entry, "source")), ShareAddresses.queue(text(entry, "into")));
        }

        String name() {
            return "link from " + source;
        }
    }

    /** Unknown fields are errors, since a misspelt {@code filter} would offer all messages. */
    static DeclaredShares of(JsonNode document) {
        return new DeclaredShares(
                read(
                        document,
                        OFFERS,
                        List.of("stream", "to", "filter", "history"),
                        DeclaredShares::offer,
                        Offer::name),
                read(document, LINKS, List.of("source", "into"), Link::of, Link::name));
    }

    private static Offer offer(JsonNode entry) {
        Offer offer = Offer.of(entry);
        String problem = KeyFilter.problem(offer.filter());
        if (problem != null) {
            throw new CliException(problem);
        } else if (entry.has("history") && !entry.path("history").isBoolean()) {
            throw new CliException("history must be true or false");
        }
        return offer;
    }

    private static <T> Map<String, T> read(
            JsonNode document,
            String list,
            List<String> fields,
            Function<JsonNode, T> parse,
            Function<T, String> name) {
        JsonNode entries = document.path(list);
        if (document.has(list) && (!entries.isArray() || entries.size() > MAX_ENTRIES)) {
            throw new CliException(list + " must be a list of at most " + MAX_ENTRIES + " entries");
        }
        Map<String, T> all = new LinkedHashMap<>();
        for (JsonNode entry : entries) {
            String place = list + "[" + all.size() + "]: ";
            try {
                entry.fieldNames().forEachRemaining(field -> {
                    if (!fields.contains(field)) {
                        throw new CliException("there is no field '" + field + "': use " + String.join(", ", fields));
                    }
                });
                T item = parse.apply(entry);
                if (all.put(name.apply(item), item) != null) {
                    throw new CliException("the " + name.apply(item) + " is declared again: declare it once");
                }
            } catch (CliException e) {
                throw new CliException(Printer.plain(place + e.getMessage()));
            }
        }
        return all;
    }

    private static String text(JsonNode entry, String field) {
        if (!entry.path(field).isTextual()) {
            throw new CliException("the field " + field + " must be a string");
        }
        return entry.path(field).asText();
    }

    /** Returns the response of the admin API that has this list. */
    static JsonNode fetch(AdminApi api, String tenant, String list) {
        return api.get(AdminApi.path("tenants", tenant, list));
    }

    /** Adds the tenant's lists to its document. The document lacks deleted queues, so their entries are left out. */
    static void export(AdminApi api, String tenant, ObjectNode document) {
        for (JsonNode view : fetch(api, tenant, OFFERS).path(OFFERS)) {
            if (!hasDeletedQueue(view)) {
                Offer offer = Offer.of(view);
                ObjectNode entry = document.withArray(OFFERS).addObject();
                entry.put("stream", offer.stream()).put("to", offer.to());
                if (!offer.filter().equals(KeyFilter.ALL)) {
                    entry.put("filter", offer.filter());
                }
                if (offer.history()) {
                    entry.put("history", true);
                }
            }
        }
        for (JsonNode view : fetch(api, tenant, LINKS).path(LINKS)) {
            if (!hasDeletedQueue(view)) {
                document.withArray(LINKS).add(view.<ObjectNode>deepCopy().retain("source", "into"));
            }
        }
    }

    static boolean hasDeletedQueue(JsonNode view) {
        return view.path("queueDeleted").asBoolean();
    }
}
