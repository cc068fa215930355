package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/**
 * Builds the names of <em>items</em>, such as {@code queue:acme/orders/created}. An item is anything that a change can
 * harm. When {@code --safe} refuses a change, it names the item, and the user can permit the change by passing that
 * name to {@code --allow}. Users store these names in scripts, so the names must not change. A name has no space, comma
 * or quote.
 */
final class ItemNames {
    private static final String PLAIN = "._-~@#*:+=";

    private ItemNames() {}

    static String of(String kind, String tenant, String... parts) {
        StringBuilder name = new StringBuilder(kind).append(':').append(tenant);
        for (String part : parts) {
            name.append('/');
            for (byte each : part.getBytes(StandardCharsets.UTF_8)) {
                if (each > 0 && (Character.isLetterOrDigit(each) || PLAIN.indexOf(each) >= 0)) {
                    name.append((char) each);
                } else {
                    name.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
                }
            }
        }
        return name.toString();
    }

    static String group(String tenant, String group) {
        return of("group", tenant, Partitions.home(group));
    }

    static String queue(String tenant, String group, String queue) {
        return of("queue", tenant, Partitions.home(group), MappedNames.queue(queue));
    }

    /** @param path the names of the group, the queue and the subscription */
    static String subscription(String tenant, List<String> path) {
        return of("subscription", tenant, path.toArray(String[]::new));
    }

    /** Returns the name of a binding. A hash distinguishes bindings that differ only in their arguments. */
    static String binding(String tenant, String group, BindingSpec binding) {
        String destination =
                binding.toExchange() ? "exchange:" + binding.destination() : MappedNames.queue(binding.destination());
        String name = of("binding", tenant, group, binding.source(), destination, binding.key());
        int hash = new TreeMap<>(binding.arguments()).toString().hashCode();
        return binding.arguments().isEmpty()
                ? name
                : name + "/" + HexFormat.of().toHexDigits(hash);
    }

    /** Names the queue or group whose address begins the text of a consequence, or else the tenant. */
    static String subjectOf(String tenant, String consequence) {
        String[] address = consequence.split(": ", 2)[0].split("/", 2);
        if (!Names.isValid(Partitions.home(address[0]))) {
            return of("tenant", tenant);
        }
        return address.length == 1 ? group(tenant, address[0]) : queue(tenant, address[0], address[1]);
    }
}
