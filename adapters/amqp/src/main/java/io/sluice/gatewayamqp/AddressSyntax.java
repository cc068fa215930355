package io.sluice.gatewayamqp;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds other brokers' syntax in an address, which Sluice reads as part of a plain name. Stateless. */
final class AddressSyntax {
    private static final SettingScope TABLE = SettingTable.AMQP_1_0.scope("address syntax");

    private static final Pattern QPID_OPTIONS = Pattern.compile(";\\s*\\{");
    private static final Pattern WILDCARD = Pattern.compile("(^|[./])>(\\.|$)");
    private static final Pattern VIRTUAL_TOPIC = Pattern.compile("(^|/)Consumer\\.[^/]+\\.VirtualTopic\\.");

    private AddressSyntax() {}

    /**
     * Returns null for a plain address, and for one of RabbitMQ, whose names are always literal. A plain address meets
     * no pattern, so this may be called for each message.
     */
    static @Nullable IgnoredSetting ignored(@Nullable String address) {
        if (address == null || address.startsWith("/")) {
            return null;
        }
        if (address.contains(";") && QPID_OPTIONS.matcher(address).find()) {
            return TABLE.ignored("options after a semicolon");
        }
        String name = before("::", before("?", address));
        if (name.contains(",")) {
            return TABLE.ignored("list with commas");
        }
        if (name.contains(">") && WILDCARD.matcher(name).find()) {
            return TABLE.ignored("wildcard of ActiveMQ");
        }
        return name.contains(".VirtualTopic.") && VIRTUAL_TOPIC.matcher(name).find()
                ? TABLE.ignored("queue of a virtual topic")
                : null;
    }

    private static String before(String separator, String text) {
        int at = text.indexOf(separator);
        return at < 0 ? text : text.substring(0, at);
    }
}
