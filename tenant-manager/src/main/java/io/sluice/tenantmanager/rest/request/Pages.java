package io.sluice.tenantmanager.rest.request;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Returns one page of a sorted map as JSON, according to the request's cursor and {@code limit}. */
public final class Pages {
    private static final int DEFAULT_LIMIT = 100;

    private Pages() {}

    /**
     * Returns the items whose names follow the parameter {@code after}, as {@code {"<name>":[…],"next":…}}. On the last
     * page, {@code next} is null.
     */
    public static <T> JsonObject byName(
            Request request, String name, SortedMap<String, T> items, Function<T, JsonObject> view) {
        String after = request.parameter("after");
        NavigableMap<String, T> all = items instanceof NavigableMap<String, T> map ? map : new TreeMap<>(items);
        return page(request, name, after == null ? all : all.tailMap(after, false), view);
    }

    /** Returns the items whose numbers are below the parameter {@code before}, newest first. */
    public static <T> JsonObject bySequence(
            Request request, String name, NavigableMap<Long, T> items, Function<T, JsonObject> view) {
        long before = request.longParameter("before", Long.MAX_VALUE);
        return page(request, name, items.headMap(before, false).descendingMap(), view);
    }

    private static <K, T> JsonObject page(Request request, String name, Map<K, T> rest, Function<T, JsonObject> view) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        JsonArray page = new JsonArray();
        K last = null;
        boolean more = false;
        for (Map.Entry<K, T> entry : rest.entrySet()) {
            if (page.size() == limit) {
                more = true;
                break;
            }
            page.add(view.apply(entry.getValue()));
            last = entry.getKey();
        }
        return new JsonObject().put(name, page).put("next", more ? last : null);
    }
}
