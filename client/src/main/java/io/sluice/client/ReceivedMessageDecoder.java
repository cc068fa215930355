package io.sluice.client;

import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.frame.Received.Item;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes and decompresses the messages in the response to a pull request. A damaged message is nacked, reported to the
 * client's listener, and omitted from the result. <em>Confined to:</em> the event loop.
 */
final class ReceivedMessageDecoder {
    private final ClientSession session;
    private final ReceiptChannel receipts;
    private final MessageValidator validator;

    ReceivedMessageDecoder(ClientSession session, ReceiptChannel receipts) {
        this.session = session;
        this.receipts = receipts;
        this.validator = new MessageValidator(session.options().maxFrameBytes(), MessageBounds.WIDE);
    }

    List<ReceivedMessage> of(String queue, List<Item> items) {
        List<ReceivedMessage> messages = new ArrayList<>(items.size());
        for (Item item : items) {
            try {
                messages.add(read(queue, item));
            } catch (DamagedBodyException e) {
                receipts.nackMessage(item.receipt(), Action.REQUEUE);
                session.callbacks()
                        .error(new DamagedBodyException("a message of " + queue + " is damaged: " + e.getMessage(), e));
            }
        }
        return List.copyOf(messages);
    }

    private ReceivedMessage read(String queue, Item item) {
        ByteBuffer message = item.message();
        int at = message.position();
        MessageValidator.Checked checked = validator.check(message, at, message.remaining(), 1);
        if (!checked.ok()) {
            throw new DamagedBodyException(String.valueOf(checked.problem()), null);
        }
        return new ReceivedMessage(
                body(message, at),
                MessageFormat.key(message, at),
                MessageReader.headers(message, at),
                item.deliveryCount(),
                item.publishedMs(),
                item.firstDeliveredMs(),
                item.deadLetter(),
                new Receipt(receipts, item.receipt(), queue),
                item.offset());
    }

    private byte[] body(ByteBuffer message, int at) {
        byte[] body = MessageReader.body(message, at);
        boolean compressed = (MessageFormat.flags(message, at) & MessageFormat.COMPRESSED_LZ4) != 0;
        return compressed
                ? BodyCodec.decompress(
                        body,
                        MessageFormat.uncompressedBytes(message, at),
                        session.options().maxBodyBytes())
                : body;
    }
}
