import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.Subscribe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A program that is compiled against the jars of format 0. Arguments: scenario, address, tenant, key, and one more. */
public final class Format0Program implements ClientListener {
    private static final int WAIT_S = 60;
    /** A publish beyond the credit would fail, and not be sent again. */
    private static final PublisherOptions STRICT = PublisherOptions.DEFAULT.withRetryThrottled(false);

    private final BlockingQueue<ClientState> states = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throttle> throttles = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    private final String[] args;

    private Format0Program(String[] args) {
        this.args = args;
    }

    public static void main(String[] args) {
        try {
            Format0Program.class.getDeclaredMethod(args[0]).invoke(new Format0Program(args));
            System.exit(0);
        } catch (ReflectiveOperationException failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    void traffic() throws Exception {
        try (SluiceClient client = connect(args[1])) {
            BlockingQueue<Delivery> inbox = consume(client, "g/q");
            Publisher publisher = client.publisher("g", STRICT.withCompressAboveBytes(10_000));
            for (int bytes : new int[] {0, 1_000}) {
                publish(publisher, 10_000, Message.of(new byte[bytes]));
                for (int i = 0; i < 10_000; i++) {
                    next(inbox).ack();
                }
                say("10000 of " + bytes + " bytes");
            }
            byte[] noise = new byte[3 << 20];
            new Random(1).nextBytes(noise);
            for (byte[] body : List.of(noise, new byte[100_000])) {
                publish(publisher, 1, Message.of(body).withKey("k").withHeader("h", "v").withTtlMs(600_000));
                Delivery got = next(inbox);
                say(got.key() + " " + got.headers() + " compressed " + got.isCompressed() + " equal "
                        + Arrays.equals(got.body(), body));
                got.ack();
            }
            publish(publisher, 1, Message.of("late").withDelayMs(500).withPriority(7));
            Delivery late = next(inbox);
            say(text(late) + " waited " + (System.currentTimeMillis() - late.timestampMs() >= 400));
            late.nack(true, 0);
            Delivery again = next(inbox);
            say(text(again) + " delivery " + again.deliveryCount());
            again.nack(false, 0);
            Delivery dead = next(consume(client, "g/dead"));
            say("dead " + text(dead));
            dead.ack();
        }
    }

    void throttled() throws Exception {
        try (SluiceClient client = connect(args[1])) {
            publish(client.publisher("g"), 4, Message.of("paced"));
            say(next(throttles).limit());
        }
    }

    /** The only seed goes away for good, so the client needs the address that the node announced. */
    void resume() throws Exception {
        ServerSocket relay = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket node = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[1].split(":")[1]));
        CompletableFuture<Socket> accepted = new CompletableFuture<>();
        background(() -> {
            Socket socket = relay.accept();
            accepted.complete(socket);
            background(() -> node.getInputStream().transferTo(socket.getOutputStream()));
            socket.getInputStream().transferTo(node.getOutputStream());
        });
        try (SluiceClient client = connect("127.0.0.1:" + relay.getLocalPort())) {
            BlockingQueue<Delivery> inbox = consume(client, "g/q");
            Publisher publisher = client.publisher("g", STRICT);
            publish(publisher, 1, Message.of("before"));
            Delivery held = next(inbox);
            relay.close();
            accepted.get().close();
            node.close();
            while (next(states) != ClientState.RECONNECTING) {}
            publish(publisher, 1, Message.of("after"));
            Delivery following = next(inbox);
            say(text(held) + " " + held.tag() + ", " + text(following) + " " + following.tag());
            held.ack();
            following.ack();
        }
    }

    /** Prints one message of the queue that the last argument names. */
    void take() throws Exception {
        try (SluiceClient client = connect(args[1])) {
            Delivery got = next(consume(client, args[4]));
            say(got.key() + " " + got.headers() + " " + text(got));
            got.ack();
        }
    }

    void wrongPort() throws Exception {
        connect(args[1]).publisher("g").publish("q", Message.of("lost"));
        say(next(errors).getMessage());
    }

    void webSocket() throws Exception {
        BlockingQueue<Frame> frames = new LinkedBlockingQueue<>();
        FrameDecoder decoder = new FrameDecoder(FrameType.Sender.SERVER, 1 << 20);
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onBinary(WebSocket from, ByteBuffer bytes, boolean last) {
                decoder.decode(Unpooled.copiedBuffer(bytes), frames::add);
                from.request(1);
                return null;
            }
        };
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("sluice.v1")
                .buildAsync(URI.create(args[1]), listener)
                .get();
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(new Connect(1, 1, 0, 0, args[2], args[3], "ws", new byte[0]), out);
        FrameEncoder.encode(new Subscribe(1, 10, 0, "g/q"), out);
        socket.sendBinary(out.nioBuffer(), true).get();
        say(((Connected) next(frames)).endpoints());
        say(next(frames).type());
        ByteBuffer messages = ((Deliver) next(frames)).messages();
        say(MessageFormat.key(messages, messages.position()));
    }

    /** Uses what was moved or changed since. The address is a folder for the node. */
    void deprecated() throws Exception {
        QueueOptions options = new QueueOptions(1, 2, OverflowPolicy.DROP_OLDEST, 3, "dead", 4, true, 5, 6);
        say(List.of(options.maxMessages(), options.maxBytes(), options.overflow().name(), options.maxDeliveries(),
                options.deadLetterQueue(), options.defaultTtlMs(), options.orderByKey(), options.redeliveryDelayMs(),
                options.maxRedeliveryDelayMs()));
        say(MessageFormat.delayMs(MessageWriter.toBuffer(Message.of("").withDelayMs(8)), 0));
        say(new Throttle("limit", "scope", 9, 10).tokensLeft());
        LocalCluster.Spec spec = LocalCluster.Spec.of(Path.of(args[1]), "256m", 1)
                .withJvmFlags(List.of("-XX:TieredStopAtLevel=1"))
                .withFlags(List.of(args[4].split(" ")));
        try (LocalCluster cluster = LocalCluster.start(spec, Duration.ofSeconds(2 * WAIT_S))) {
            String made = cluster.node(0).admin("PUT", "/v1/tenants/" + args[2], """
                    {"groups": [{"name": "g", "queues": [{"name": "q"}]}],
                     "keys": [{"name": "app", "permissions": ["publish:*/*", "consume:*/*"]}]}""");
            args[3] = made.replaceAll("(?s).*\"key\" ?: ?\"([^\"]+)\".*", "$1");
            try (SluiceClient client = connect(cluster.tcp().get(0))) {
                publish(client.publisher("g"), 1, Message.of("through the old names"));
                say(text(next(consume(client, "g/q"))));
            }
            say(cluster.node(0) == cluster.nodes().get(0));
        }
    }

    private ClientOptions.Builder options(String seed) {
        // The first attempt also loads the client's classes, which takes seconds on a busy machine.
        return ClientOptions.builder()
                .seeds(seed)
                .tenant(args[2])
                .key(args[3])
                .listener(this)
                .connectTimeoutMs(WAIT_S * 1_000L);
    }

    private SluiceClient connect(String seed) {
        return SluiceClient.connect(options(seed).build());
    }

    private static BlockingQueue<Delivery> consume(SluiceClient client, String queue) {
        BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
        client.consumer(queue, new ConsumerOptions(1_000, 0, false, false), inbox::add);
        return inbox;
    }

    private static void publish(Publisher publisher, int count, Message message) throws Exception {
        List<CompletableFuture<?>> confirms = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            confirms.add(publisher.publish("q", message));
        }
        CompletableFuture.allOf(confirms.toArray(CompletableFuture[]::new)).get(WAIT_S, TimeUnit.SECONDS);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T item = queue.poll(WAIT_S, TimeUnit.SECONDS);
        if (item == null) {
            throw new IllegalStateException("nothing came within " + WAIT_S + " s");
        }
        return item;
    }

    private static String text(Delivery delivery) {
        return new String(delivery.body(), StandardCharsets.UTF_8);
    }

    private static void say(Object line) {
        System.out.println("> " + line);
    }

    private interface Copy {
        void run() throws IOException;
    }

    private static void background(Copy copy) {
        new Thread(() -> {
                    try {
                        copy.run();
                    } catch (IOException closed) {
                        // The scenario closed the sockets.
                    }
                })
                .start();
    }

    @Override
    public void onStateChange(ClientState state) {
        states.add(state);
    }

    @Override
    public void onThrottled(Throttle throttle) {
        throttles.add(throttle);
    }

    @Override
    public void onError(Throwable error) {
        errors.add(error);
    }
}
