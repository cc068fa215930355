package io.sluice.gatewayrocketmq.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the three requests that send messages. Two name their fields by letters. It throws {@link Declined}. */
public record SendRequest(Command command) {
    public static final int MAX_BATCH_COUNT = 10_000;

    /** RocketMQ's default for a consumer group. */
    public static final int DEFAULT_MAX_RETRIES = 16;

    /** Of a batch's message: its size, and a magic number and a checksum that clients leave at 0. */
    private static final int UNUSED_BYTES = 12;

    private String name(String word, String letter) {
        return command.code() == RequestCode.SEND_MESSAGE ? word : letter;
    }

    /** Returns whether the name is one of the letters that stand for the fields of a send. */
    public static boolean isShortName(String name) {
        return name.length() == 1 && name.charAt(0) >= 'a' && name.charAt(0) <= 'n';
    }

    /** Returns the topic whose configuration a new topic is to copy. */
    public String templateTopic(String absent) {
        return command.text(name("defaultTopic", "c"), absent);
    }

    /** Returns the number of queues that a new topic is to have. A malformed one does not fail the send. */
    public int queuesOfNewTopic(int absent) {
        String text = command.text(name("defaultTopicQueueNums", "d"), "");
        // Older releases of the Go client send 0 with every batch.
        return text.matches("[1-9][0-9]{0,8}") ? Integer.parseInt(text) : absent;
    }

    public String topic() {
        return command.text(name("topic", "b"));
    }

    public String producerGroup() {
        return command.text(name("producerGroup", "a"));
    }

    /** Returns a negative number if the broker is to choose. */
    public int partition() {
        return command.integer(name("queueId", "e"), -1);
    }

    public int systemFlag() {
        return command.integer(name("sysFlag", "f"), 0);
    }

    /** Returns when the request was made, by the client's clock. */
    public long bornMs() {
        return command.number(name("bornTimestamp", "g"), 0);
    }

    public int maxRetries() {
        return command.integer(name("maxReconsumeTimes", "l"), DEFAULT_MAX_RETRIES);
    }

    public boolean isBatch() {
        return command.code() == RequestCode.SEND_BATCH_MESSAGE
                || Boolean.parseBoolean(command.text(name("batch", "m"), ""));
    }

    /** @param body the request's body without compression */
    public List<RocketMessage> messages(byte[] body, byte[] bornHost) {
        long bornMs = bornMs();
        int retries = Math.max(0, command.integer(name("reconsumeTimes", "j"), 0));
        if (!isBatch()) {
            Map<String, String> properties = properties(command.text(name("properties", "i"), ""));
            return List.of(new RocketMessage(
                    command.integer(name("flag", "h"), 0), bornMs, bornHost, retries, properties, body));
        }
        List<RocketMessage> messages = new ArrayList<>();
        ByteBuf in = Unpooled.wrappedBuffer(body);
        try {
            do {
                int flag = in.skipBytes(UNUSED_BYTES).readInt();
                byte[] own = ByteBufUtil.getBytes(CommandCodec.slice(in, in.readInt()));
                String text = CommandCodec.slice(in, in.readUnsignedShort()).toString(UTF_8);
                messages.add(new RocketMessage(flag, bornMs, bornHost, retries, properties(text), own));
            } while (in.isReadable() && messages.size() < MAX_BATCH_COUNT);
        } catch (IndexOutOfBoundsException e) {
            throw Declined.illegal("a message reaches beyond its batch: check the client's library");
        }
        if (in.isReadable()) {
            throw Declined.illegal("the batch has more than " + MAX_BATCH_COUNT + " messages: send smaller batches");
        }
        return messages;
    }

    private static Map<String, String> properties(String text) {
        if (ByteBufUtil.utf8Bytes(text) > MessageProperties.MAX_SENT_BYTES) {
            throw Declined.illegal(
                    "the properties exceed " + MessageProperties.MAX_SENT_BYTES + " bytes: move data into the body");
        }
        return MessageProperties.parse(text);
    }
}
