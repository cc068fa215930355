package io.sluice.gatewayamqp091.message;

import java.util.regex.Pattern;

/** Converts between the names of direct reply-to and the reply addresses of the gateway. */
public final class ReplyNames {
    public static final String PSEUDO_QUEUE = "amq.rabbitmq.reply-to";

    private static final String NAME_PREFIX = PSEUDO_QUEUE + ".";
    private static final String ADDRESS_PREFIX = "reply:";
    private static final Pattern TOKEN = Pattern.compile("[\\w-]{22,}(\\.\\d+)?");

    private ReplyNames() {}

    public static boolean isReply(String name) {
        return name.startsWith(NAME_PREFIX);
    }

    public static boolean isWellFormed(String name) {
        return isReply(name)
                && TOKEN.matcher(name.substring(NAME_PREFIX.length())).matches();
    }

    /** Any other name stays as it is. */
    public static String toAddress(String name) {
        return isReply(name) ? ADDRESS_PREFIX + name.substring(NAME_PREFIX.length()) : name;
    }

    /** Any other text stays as it is. */
    public static String toName(String address) {
        return address.startsWith(ADDRESS_PREFIX) ? NAME_PREFIX + address.substring(ADDRESS_PREFIX.length()) : address;
    }
}
