package io.sluice.gatewayamqp.message;

import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Selector;
import java.util.Map;
import java.util.regex.Pattern;

/** Gives the JMS fields in a selector the names of the headers that hold them. */
public final class JmsSelector {
    private static final Pattern TOKEN = Pattern.compile("'[^']*+'|\"[^\"]*+\"|[\\p{L}\\w$]++");
    private static final Map<String, String> HEADERS = Map.of(
            "JMSMessageID",
            Interchange.MESSAGE_ID,
            "JMSCorrelationID",
            Interchange.CORRELATION_ID,
            "JMSType",
            ArrivedMessage.SUBJECT,
            "JMSXGroupID",
            ArrivedMessage.GROUP_ID,
            "JMSXGroupSeq",
            ArrivedMessage.GROUP_SEQUENCE);

    private JmsSelector() {}

    /** Returns the selector for a subscription. @throws AmqpFault if it is not valid */
    public static String translate(String selector) {
        String where = TOKEN.matcher(selector.strip()).replaceAll(token -> {
            String header = HEADERS.get(token.group());
            return header == null ? "$0" : "\"" + header + "\"";
        });
        String problem = Selector.problem(where);
        if (problem != null) {
            throw new AmqpFault(AmqpFault.INVALID_FIELD, problem);
        }
        return where;
    }
}
