package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the new and changed offers and links of a whole run. They follow all tenants, so their queues exist. Offers
 * precede links, so a link that cannot accept its offer fails, and does not wait.
 */
final class ShareSteps {
    /** How the server's warning for a link without an offer begins. */
    static final String NO_OFFER = "there is no offer of ";

    private final List<Step> offers = new ArrayList<>();
    private final Set<Route> offered = new HashSet<>();
    private final Map<Route, Step> links = new LinkedHashMap<>();
    private final Map<Route, String> idleLinks = new LinkedHashMap<>();

    /** @param source as {@code OWNER:GROUP/QUEUE} */
    record Route(String source, String reader) {}

    void addOffer(Route route, Step step) {
        offers.add(step);
        offered.add(route);
    }

    void addLink(Route route, Step step) {
        links.put(route, step);
    }

    /** Notes a link that needs no request, but does not copy. */
    void addIdleLink(Route route, String warning) {
        idleLinks.put(route, warning);
    }

    /** Call it after all tenants are planned. A link whose offer this run makes will not wait. */
    List<Step> inOrder() {
        List<Step> all = new ArrayList<>(offers);
        links.forEach((route, step) -> {
            if (offered.contains(route) && step.preview() instanceof ObjectNode preview) {
                ArrayNode others = preview.arrayNode();
                preview.path("warnings").forEach(each -> {
                    if (!each.asText().startsWith(NO_OFFER)) {
                        others.add(each);
                    }
                });
                preview.set("warnings", others);
            }
            all.add(step);
        });
        return all;
    }

    /** Returns a line for each unchanged link that will not copy after the run. */
    List<String> warnings() {
        return idleLinks.entrySet().stream()
                .filter(each -> !offered.contains(each.getKey()))
                .map(each -> "warning for " + each.getKey().reader() + ": " + each.getValue())
                .toList();
    }
}
