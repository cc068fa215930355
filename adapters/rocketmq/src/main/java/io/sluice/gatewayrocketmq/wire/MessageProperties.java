package io.sluice.gatewayrocketmq.wire;

import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The properties of a message as one text: each is its name, U+0001, its value and U+0002. Stateless. */
public final class MessageProperties {
    public static final String TAGS = "TAGS";
    public static final String KEYS = "KEYS";
    public static final String UNIQUE_KEY = "UNIQ_KEY";
    public static final String DELAY_LEVEL = "DELAY";
    public static final String DELAY_SECONDS = "TIMER_DELAY_SEC";
    public static final String DELAY_MILLIS = "TIMER_DELAY_MS";
    public static final String DELIVER_AT = "TIMER_DELIVER_MS";
    public static final String HALF_MESSAGE = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String FIRST_CHECK_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    public static final String CHECK_COUNT = "TRANSACTION_CHECK_TIMES";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String ORIGIN_ID = "ORIGIN_MESSAGE_ID";
    public static final String REPLY_TO = "REPLY_TO_CLIENT";

    /** Clients of version 5 write no trace of a delivery or a recall without a region. */
    public static final String REGION = "MSG_REGION";

    public static final String DEFAULT_REGION = "DefaultRegion";

    /** Leaves room for what a retry or a check adds. */
    public static final int MAX_SENT_BYTES = 32_000;

    /** The length is a signed short. Java silently skips a message with more, and the rest of its pull. */
    private static final int MAX_DELIVERED_BYTES = Short.MAX_VALUE;

    private static final char AFTER_NAME = 1;
    private static final char AFTER_VALUE = 2;

    /** What clients and brokers set for their own work. Other protocols do not see these. */
    private static final Set<String> INTERNAL = Set.of(
            UNIQUE_KEY,
            DELAY_LEVEL,
            DELAY_SECONDS,
            DELAY_MILLIS,
            DELIVER_AT,
            HALF_MESSAGE,
            PRODUCER_GROUP,
            FIRST_CHECK_SECONDS,
            CHECK_COUNT,
            RETRY_TOPIC,
            ORIGIN_ID,
            REGION,
            "WAIT",
            "INSTANCE_ID",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME",
            "RECONSUME_TIME",
            "MAX_RECONSUME_TIMES");

    private MessageProperties() {}

    static boolean isInternal(String name) {
        return INTERNAL.contains(name);
    }

    /** Returns a map that the caller may change. Like RocketMQ, it ignores properties without a name or a value. */
    public static Map<String, String> parse(String text) {
        Map<String, String> properties = new LinkedHashMap<>();
        int start = 0;
        int middle = -1;
        for (int at = 0; at <= text.length(); at++) {
            char next = at == text.length() ? AFTER_VALUE : text.charAt(at);
            if (next == AFTER_NAME && middle < start) {
                middle = at;
            } else if (next == AFTER_VALUE) {
                if (middle > start && middle < at - 1) {
                    properties.put(text.substring(start, middle), text.substring(middle + 1, at));
                }
                start = at + 1;
            }
        }
        return properties;
    }

    /** Leaves out the properties that the text cannot hold, which only other protocols can publish. */
    public static byte[] encode(Map<String, String> properties) {
        StringBuilder text = new StringBuilder();
        long bytes = 0;
        for (Map.Entry<String, String> each : properties.entrySet()) {
            String name = each.getKey();
            String value = each.getValue();
            long moreBytes = 2L + ByteBufUtil.utf8Bytes(name) + ByteBufUtil.utf8Bytes(value);
            boolean fits = !value.isEmpty()
                    && value.indexOf(AFTER_VALUE) < 0
                    && name.indexOf(AFTER_NAME) < 0
                    && name.indexOf(AFTER_VALUE) < 0;
            if (fits && bytes + moreBytes <= MAX_DELIVERED_BYTES) {
                text.append(name).append(AFTER_NAME).append(value).append(AFTER_VALUE);
                bytes += moreBytes;
            }
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
