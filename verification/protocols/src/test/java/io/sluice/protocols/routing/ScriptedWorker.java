package io.sluice.protocols.routing;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A connection that takes messages from one queue, and holds them until its script decides. */
final class ScriptedWorker {
    final Channel channel;

    /** Unacked, the oldest first. */
    final List<GetResponse> held = new ArrayList<>();

    private final BlockingQueue<GetResponse> arrivals = new LinkedBlockingQueue<>();
    private final String queue;
    private Socket socket;

    /** 0 unless it consumes. */
    private int prefetch;

    ScriptedWorker(Vhost vhost, String queue) throws IOException {
        ConnectionFactory factory = vhost.factory();
        factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(opened -> socket = opened));
        this.queue = queue;
        this.channel = Eventually.<Connection>gets(factory::newConnection).createChannel();
    }

    void consume(int count) throws IOException {
        prefetch = count;
        channel.basicQos(count);
        channel.basicConsume(
                queue,
                false,
                "worker",
                (tag, got) -> arrivals.add(new GetResponse(got.getEnvelope(), got.getProperties(), got.getBody(), 0)),
                tag -> {});
    }

    void cancel() throws IOException {
        channel.basicCancel("worker");
        prefetch = 0;
    }

    void get() throws IOException {
        Optional.ofNullable(channel.basicGet(queue, false)).ifPresent(arrivals::add);
    }

    boolean consumes() {
        return prefetch > 0;
    }

    boolean hasRoom() {
        return held.size() < prefetch;
    }

    /** Returns what has arrived since the last call, and holds it. */
    List<GetResponse> collect() {
        List<GetResponse> fresh = new ArrayList<>();
        arrivals.drainTo(fresh);
        held.addAll(fresh);
        return fresh;
    }

    void crash() throws IOException {
        socket.close();
    }

    void close() {
        channel.getConnection().abort(60_000);
    }
}
