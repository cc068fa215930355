package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.JsonBody;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.Selector;
import io.sluice.protocol.TextHeap;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The filter of a subscription. Immutable.
 *
 * @param tags of which a message must have one; empty for any message
 * @param version when the client last changed the subscription, or its partitions
 */
record MessageFilter(Set<String> tags, Selector selector, long version) {
    static final String SQL = "SQL92";
    static final MessageFilter ALL = new MessageFilter(Set.of(), Selector.ALL, 0);

    private static final int MAX_EXPRESSION_CHARS = 16_384;
    private static final int TAG_HEAP_BYTES = 80;
    private static final Pattern OR = Pattern.compile("\\|\\|");

    /** Reads a {@code SubscriptionData}, or throws {@link Declined}. */
    static MessageFilter of(JsonBody subscription) {
        return of(
                subscription.text("expressionType"), subscription.text("subString"), subscription.number("subVersion"));
    }

    /** @throws Declined if the expression is not valid */
    static MessageFilter of(String type, String expression, long version) {
        if (expression.length() > MAX_EXPRESSION_CHARS) {
            throw invalid("it has more than " + MAX_EXPRESSION_CHARS + " characters: shorten it");
        } else if (type.isEmpty() || type.equals("TAG")) {
            Set<String> tags = expression.equals("*")
                    ? Set.of()
                    : OR.splitAsStream(expression)
                            .map(String::trim)
                            .filter(tag -> !tag.isEmpty())
                            .collect(Collectors.toSet());
            return new MessageFilter(tags, Selector.ALL, version);
        } else if (!type.equals(SQL)) {
            throw invalid("its type is unknown: use TAG or SQL92");
        }
        try {
            String text = TextOperators.toSelector(expression);
            if (text.length() > MAX_EXPRESSION_CHARS) {
                // Other nodes get this text from the coordinator, and must accept it too.
                throw invalid("it has too many operators for texts: shorten it");
            }
            Selector selector = Selector.parse(text);
            if (selector.readsBody()) {
                throw invalid("XPATH is not supported: compare properties");
            }
            return new MessageFilter(Set.of(), selector, version);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static Declined invalid(String problem) {
        return new Declined(ResponseCode.SUBSCRIPTION_PARSE_FAILED, "the filter is not valid, " + problem);
    }

    boolean acceptsTagOf(ByteBuffer messages, int at) {
        return tags.isEmpty()
                || tags.contains(MessageReader.headers(messages, at).getOrDefault(MessageProperties.TAGS, ""));
    }

    long heapBytes() {
        return TextHeap.sum(tags) + (long) TAG_HEAP_BYTES * (tags.size() + 2) + 3L * selector.heapBytes();
    }
}
