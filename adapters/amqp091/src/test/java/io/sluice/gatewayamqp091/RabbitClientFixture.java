package io.sluice.gatewayamqp091;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQCommand;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** One connection to the adapter. Its frames are written and read by the codec of RabbitMQ's client. */
abstract class RabbitClientFixture {
    static final int BODY_BYTES = 10_000;

    final AdapterRig rig;
    final AdapterRig.Socket socket;

    Map<String, Object> lastHeaders = Map.of();
    int heartbeatSeconds;

    RabbitClientFixture() {
        this(new AdapterRig());
    }

    RabbitClientFixture(AdapterRig rig) {
        this.rig = rig;
        this.socket = rig.connect(new RabbitProtocol(List.of(), rig.tenants, rig.admin, () -> AdapterRig.NOW_MS));
    }

    void start(String key) throws IOException {
        socket.send(Unpooled.copiedBuffer("AMQP\0\0\t\1", UTF_8));
        next(Connection.Start.class);
        Map<String, Object> client = Map.of("capabilities", Map.of("authentication_failure_close", true));
        send(0, new Connection.StartOk(client, "PLAIN", LongStringHelper.asLongString("\0acme\0" + key), "en_US"));
    }

    void open() throws IOException {
        start(AdapterRig.KEY);
        send(0, new Connection.TuneOk(1, next(Connection.Tune.class).getFrameMax(), heartbeatSeconds));
        send(0, new Connection.Open("/", "", false));
    }

    void openChannel() throws IOException {
        open();
        next(Connection.OpenOk.class);
        call(new Channel.Open(""), Channel.OpenOk.class);
    }

    void consume(String tag, boolean noAck) throws IOException {
        call(new Basic.Consume(0, "jobs", tag, false, noAck, false, false, Map.of()), Basic.ConsumeOk.class);
    }

    void declare(String queue, Map<String, Object> arguments) throws IOException {
        call(new Queue.Declare(0, queue, false, true, false, false, false, arguments), Queue.DeclareOk.class);
    }

    void consumeWith(String queue, Map<String, Object> arguments) throws IOException {
        call(new Basic.Consume(0, queue, queue, false, false, false, false, arguments), Basic.ConsumeOk.class);
    }

    void publish(String queue, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            send(1, new Basic.Publish(0, "", queue, true, false));
            send(new AMQP.BasicProperties().toFrame(1, BODY_BYTES));
            send(new Frame(AMQP.FRAME_BODY, 1, ByteBuffer.allocate(BODY_BYTES)));
        }
    }

    void call(Method method, Class<? extends Method> response) throws IOException {
        send(1, method);
        next(response);
    }

    void send(int channel, Method method) throws IOException {
        send(method.toFrame(channel));
    }

    void send(Frame frame) throws IOException {
        ByteBuf bytes = Unpooled.buffer();
        frame.writeTo(new DataOutputStream(new ByteBufOutputStream(bytes)));
        socket.send(bytes);
    }

    <T extends Method> T next(Class<T> type) throws IOException {
        DataInputStream in = new DataInputStream(new ByteBufInputStream(socket.in));
        AMQCommand command = new AMQCommand();
        boolean whole = false;
        while (!whole) {
            whole = command.handleFrame(Frame.readFrom(in, () -> Integer.MAX_VALUE));
        }
        assertThat(command.getMethod()).isInstanceOf(type);
        if (command.getContentHeader() instanceof AMQP.BasicProperties properties) {
            lastHeaders = properties.getHeaders() == null ? Map.of() : properties.getHeaders();
        }
        return type.cast(command.getMethod());
    }
}
