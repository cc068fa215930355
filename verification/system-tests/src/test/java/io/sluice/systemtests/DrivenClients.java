package io.sluice.systemtests;

import io.sluice.local.LocalNode;
import io.sluice.systemtests.ClientScript.Language;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The publishers and workers of one language, which do what a test tells them. Each has a client of its own. Lines in
 * both directions begin with that client's id.
 *
 * <pre>
 * publisher PORT                                      answered by "ready"
 * worker PORT QUEUE PREFETCH [SUBSCRIPTION DURABLE]   answered by "ready"; each message by "got BODY DELIVERY_COUNT"
 * decide ack|nack|release|discard|forget              ends the handler; "forget" leaves its message unsettled
 * decide block FILE                                   in scripts, blocks the event loop while FILE exists, and acks
 * publish QUEUE KEY BODY                              in scripts, answered by "stored"
 * close
 * </pre>
 *
 * <p>A client also says "connected" for each connection, "noted …" for an error that it repairs itself, and "failed …"
 * for a command that failed. Safe for any thread.
 */
final class DrivenClients implements AutoCloseable {
    private final Map<String, Consumer<List<String>>> listeners = new ConcurrentHashMap<>();
    private final AtomicInteger clientCount = new AtomicInteger();
    private final @Nullable Language language;
    private final Consumer<String> input;
    private final Runnable end;

    /** @param language null for Java */
    DrivenClients(@Nullable Language language, String tenant, String key) throws IOException {
        this.language = language;
        if (language == null) {
            DrivenJavaClients clients = new DrivenJavaClients(tenant, key, this::heard);
            input = clients::tell;
            end = clients::close;
        } else {
            ClientScript script = new ClientScript(
                    language, "driven", Map.of("SLUICE_TENANT", tenant, "SLUICE_KEY", key), this::heard);
            input = script::tell;
            end = script::close;
        }
    }

    /** The port at which a node serves this language's client. */
    int portOf(LocalNode node) {
        return URI.create(language == null ? "tcp://" + node.tcp() : node.http())
                .getPort();
    }

    /** Returns the id for a new client. The listener gets the words of its lines, without the id. */
    String add(Consumer<List<String>> listener) {
        String id = "c" + clientCount.incrementAndGet();
        listeners.put(id, listener);
        return id;
    }

    void tell(Object... words) {
        input.accept(Arrays.stream(words)
                .map(String::valueOf)
                .collect(Collectors.joining(" "))
                .strip());
    }

    private void heard(String line) {
        List<String> words = List.of(line.split(" "));
        Consumer<List<String>> listener = listeners.get(words.get(0));
        if (listener == null) {
            listeners.values().forEach(each -> each.accept(List.of("noted", line)));
        } else {
            listener.accept(words.subList(1, words.size()));
        }
    }

    @Override
    public void close() {
        end.run();
    }
}
