package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandGetLastMessageIdResponse;
import org.apache.pulsar.common.api.proto.CommandProducer;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.CommandSeek;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;

/** One connection to a {@link PulsarRig}. Its producer and its consumer have the id 1. */
final class WireClient {
    final AdapterRig.Socket socket;

    private final PulsarRig rig;

    /** A command of the node. Only a MESSAGE has metadata. */
    record Received(BaseCommand command, MessageMetadata metadata, byte[] body) {
        long entry() {
            return command.getMessage().getMessageId().getEntryId();
        }

        String text() {
            return new String(body, UTF_8);
        }
    }

    WireClient(PulsarRig rig, AdapterRig.Socket socket) {
        this.rig = rig;
        this.socket = socket;
    }

    static BaseCommand command(Type type, Consumer<BaseCommand> fill) {
        BaseCommand command = new BaseCommand().setType(type);
        fill.accept(command);
        return command;
    }

    static ByteBuf frame(BaseCommand command, byte[] rest) {
        byte[] bytes = command.toByteArray();
        return Unpooled.buffer()
                .writeInt(4 + bytes.length + rest.length)
                .writeInt(bytes.length)
                .writeBytes(bytes)
                .writeBytes(rest);
    }

    void tell(BaseCommand command) {
        socket.send(frame(command, new byte[0]));
    }

    /** Returns the next command of the node. */
    BaseCommand ask(BaseCommand request) {
        tell(request);
        return next().command;
    }

    void ask(BaseCommand request, Type response) {
        tell(request);
        next(response);
    }

    Received next() {
        assertThat(socket.in.isReadable()).as("the node has sent a command").isTrue();
        ByteBuf frame = socket.in.readSlice(socket.in.readInt());
        BaseCommand command = new BaseCommand();
        command.parseFrom(ByteBufUtil.getBytes(frame.readSlice(frame.readInt())));
        MessageMetadata metadata = new MessageMetadata();
        if (frame.isReadable()) {
            assertThat(frame.readShort()).isEqualTo((short) 0x0E01);
            assertThat(frame.readInt()).isEqualTo(checksum(ByteBufUtil.getBytes(frame)));
            metadata.parseFrom(ByteBufUtil.getBytes(frame.readSlice(frame.readInt())));
        }
        return new Received(command, metadata, ByteBufUtil.getBytes(frame));
    }

    BaseCommand next(Type type) {
        BaseCommand command = next().command;
        assertThat(command.getType()).isEqualTo(type);
        return command;
    }

    /** Returns all that the node has sent, without its pings. */
    List<Received> all() {
        List<Received> all = new ArrayList<>();
        while (socket.in.isReadable()) {
            all.add(next());
        }
        all.removeIf(each -> each.command.getType() == Type.PING);
        return all;
    }

    List<Type> types() {
        return all().stream().map(each -> each.command.getType()).toList();
    }

    List<Received> deliveries() {
        return all().stream()
                .filter(each -> each.command.getType() == Type.MESSAGE)
                .toList();
    }

    List<Long> entries() {
        return deliveries().stream().map(Received::entry).toList();
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }

    static BaseCommand connect(String version, String token) {
        return command(
                Type.CONNECT,
                all -> all.setConnect()
                        .setClientVersion(version)
                        .setAuthMethodName("token")
                        .setAuthData(token.getBytes(UTF_8))
                        .setFeatureFlags()
                        .setSupportsAuthRefresh(true));
    }

    BaseCommand logIn(String version, String token) {
        return ask(connect(version, token));
    }

    static BaseCommand producer(Consumer<CommandProducer> change) {
        return command(
                Type.PRODUCER,
                all -> change.accept(all.setProducer()
                        .setTopic(PulsarRig.TOPIC)
                        .setProducerId(1)
                        .setRequestId(7)));
    }

    WireClient withProducer() {
        ask(producer(same -> {}), Type.PRODUCER_SUCCESS);
        return this;
    }

    static MessageMetadata metadata(long sequence) {
        return new MessageMetadata()
                .setProducerName("p")
                .setSequenceId(sequence)
                .setPublishTime(AdapterRig.NOW_MS);
    }

    static byte[] batch(String... bodies) {
        ByteBuf batch = Unpooled.buffer();
        for (String body : bodies) {
            byte[] own =
                    new SingleMessageMetadata().setPayloadSize(body.length()).toByteArray();
            batch.writeInt(own.length).writeBytes(own).writeBytes(body.getBytes(UTF_8));
        }
        return ByteBufUtil.getBytes(batch);
    }

    static ByteBuf sendFrame(MessageMetadata metadata, byte[] payload) {
        return sendFrame(metadata, payload, metadata.getSequenceId() + metadata.getNumMessagesInBatch() - 1);
    }

    static ByteBuf sendFrame(MessageMetadata metadata, byte[] payload, long highestSequence) {
        byte[] head = metadata.toByteArray();
        byte[] content = ByteBufUtil.getBytes(
                Unpooled.buffer().writeInt(head.length).writeBytes(head).writeBytes(payload));
        BaseCommand send = command(
                Type.SEND,
                all -> all.setSend()
                        .setProducerId(1)
                        .setSequenceId(metadata.getSequenceId())
                        .setHighestSequenceId(highestSequence));
        return frame(
                send,
                ByteBufUtil.getBytes(Unpooled.buffer()
                        .writeShort(0x0E01)
                        .writeInt(checksum(content))
                        .writeBytes(content)));
    }

    void send(long sequence, String... bodies) {
        send(metadata(sequence).setNumMessagesInBatch(bodies.length), batch(bodies));
    }

    void send(MessageMetadata metadata, byte[] payload) {
        socket.send(sendFrame(metadata, payload));
    }

    static BaseCommand subscribe(SubType type, long id, Consumer<CommandSubscribe> change) {
        return command(
                Type.SUBSCRIBE,
                all -> change.accept(all.setSubscribe()
                        .setTopic(PulsarRig.TOPIC)
                        .setSubscription(PulsarRig.SUBSCRIPTION)
                        .setSubType(type)
                        .setConsumerId(id)
                        .setRequestId(8)
                        .setConsumerEpoch(0)
                        .setInitialPosition(InitialPosition.Earliest)));
    }

    WireClient withConsumer(SubType type, int permits) {
        ask(subscribe(type, 1, same -> {}), Type.SUCCESS);
        flow(permits);
        return this;
    }

    void flow(int permits) {
        tell(command(Type.FLOW, all -> all.setFlow().setConsumerId(1).setMessagePermits(permits)));
    }

    BaseCommand ackOf(AckType type, long... entries) {
        return command(Type.ACK, all -> {
            CommandAck ack = all.setAck().setConsumerId(1).setAckType(type);
            LongStream.of(entries)
                    .forEach(entry ->
                            ack.addMessageId().setLedgerId(rig.ledger()).setEntryId(entry));
        });
    }

    void ack(AckType type, long... entries) {
        tell(ackOf(type, entries));
    }

    void redeliver(long epoch, long... entries) {
        tell(command(Type.REDELIVER_UNACKNOWLEDGED_MESSAGES, all -> {
            CommandRedeliverUnacknowledgedMessages request =
                    all.setRedeliverUnacknowledgedMessages().setConsumerId(1).setConsumerEpoch(epoch);
            LongStream.of(entries)
                    .forEach(entry ->
                            request.addMessageId().setLedgerId(rig.ledger()).setEntryId(entry));
        }));
    }

    static BaseCommand closeConsumer() {
        return command(
                Type.CLOSE_CONSUMER,
                all -> all.setCloseConsumer().setConsumerId(1).setRequestId(9));
    }

    static BaseCommand seek(Consumer<CommandSeek> target) {
        return command(
                Type.SEEK, all -> target.accept(all.setSeek().setConsumerId(1).setRequestId(10)));
    }

    CommandGetLastMessageIdResponse lastMessageId() {
        return ask(command(
                        Type.GET_LAST_MESSAGE_ID,
                        all -> all.setGetLastMessageId().setConsumerId(1).setRequestId(11)))
                .getGetLastMessageIdResponse();
    }
}
