package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Target;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.Sender;
import org.apache.qpid.protonj2.client.Tracker;
import org.apache.qpid.protonj2.client.exceptions.ClientException;
import org.jspecify.annotations.Nullable;

/** AMQP 1.0, through Qpid ProtonJ2. Its links make the queues that are missing. */
final class AmqpClient implements Client {
    private final org.apache.qpid.protonj2.client.Client container = org.apache.qpid.protonj2.client.Client.create();
    private final Connection connection;
    private @Nullable Receiver receiver;

    AmqpClient(Door door) throws ClientException {
        ConnectionOptions options = new ConnectionOptions()
                .user(door.login().tenant())
                .password(door.login().secret())
                .openTimeout(TIMEOUT_MS)
                .closeTimeout(TIMEOUT_MS)
                .sendTimeout(TIMEOUT_MS)
                .requestTimeout(TIMEOUT_MS);
        options.transportOptions().allowNativeIO(false);
        connection = container.connect(
                door.address("amqp").getHost(), door.address("amqp").getPort(), options);
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        try (Sender sender = connection.openSender(target.toString())) {
            sender.openFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            Tracker sent = sender.send(
                    Message.create(body.getBytes(UTF_8)).groupId(key).durable(true));
            return sent.awaitSettlement(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .remoteState()
                    .isAccepted();
        }
    }

    @Override
    public void subscribe(Target target, String subscription) throws Exception {
        receiver = connection.openReceiver(
                target.toString(), new ReceiverOptions().creditWindow(PREFETCH).autoAccept(false));
        receiver.openFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws ClientException {
        org.apache.qpid.protonj2.client.Delivery got = receiver.receive(waitMs, TimeUnit.MILLISECONDS);
        if (got == null) {
            return null;
        }
        Object body = got.message().body();
        return new Delivery(body instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(body), "", how -> {
            switch (how) {
                case ACK -> got.accept();
                case REQUEUE -> got.modified(true, false);
                case DISCARD -> got.reject("test:discarded", "not wanted");
            }
        });
    }

    @Override
    public void close(boolean abruptly) {
        container.close();
    }
}
