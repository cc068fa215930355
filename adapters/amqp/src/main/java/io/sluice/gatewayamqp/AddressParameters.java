package io.sluice.gatewayamqp;

import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters that ActiveMQ and Artemis read from an address, as in {@code orders?consumer.exclusive=true}.
 *
 * @param plainAddress the address without its parameters
 * @param values by name, as the client wrote them
 */
record AddressParameters(String plainAddress, Map<String, String> values) {
    static final SettingScope SETTINGS = SettingTable.AMQP_1_0.scope("address parameter");

    /** Further parameters of an address are not read. */
    private static final int MAX_PARAMETERS = 32;

    private static final AddressParameters NONE = new AddressParameters("", Map.of());

    /** Reads the pairs {@code name=value} after the first question mark. RabbitMQ's addresses have none. */
    static AddressParameters of(@Nullable String address) {
        int mark = address == null || address.startsWith("/") ? -1 : address.indexOf('?');
        if (address == null || mark <= 0) {
            return NONE;
        }
        Map<String, String> values = new LinkedHashMap<>();
        String[] pairs = address.substring(mark + 1).split("[&;]", MAX_PARAMETERS + 1);
        for (int i = 0; i < Math.min(pairs.length, MAX_PARAMETERS); i++) {
            int equals = pairs[i].indexOf('=');
            if (equals > 0) {
                values.put(pairs[i].substring(0, equals), pairs[i].substring(equals + 1));
            }
        }
        return new AddressParameters(address.substring(0, mark), values);
    }

    /** Returns the value of a parameter, or null if the address lacks it. */
    @Nullable
    String get(String name) {
        return values.get(name);
    }

    /** Whether a broker defines one of the parameters. Otherwise the text may be a name, such as {@code jobs?id=7}. */
    boolean hasKnown() {
        return !values.isEmpty() && values.keySet().stream().anyMatch(name -> SETTINGS.treatment(name) != null);
    }
}
