package io.sluice.gateway.session.node;

import io.sluice.queuegroups.api.Origin;
import io.sluice.tenantmanager.api.Principal;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Issues the resume tokens of this node's connections. A client receives a token at its login, and presents it at the
 * next one. A token contains the origins of the client's latest connections, which any node needs to resume its
 * consumers. It also contains a secret, by which this node finds the earlier connection, and aborts it if it is still
 * open.
 *
 * <p>Taking over a consumer also requires the consumer's id; see {@code ConsumerIds}. Safe for any thread.
 */
public final class ResumeTokens {
    private static final int SECRET_BYTES = 16;
    private static final int MAX_ORIGINS = 4;

    private final Random random;
    private final ConcurrentHashMap<String, Ticket> byToken = new ConcurrentHashMap<>();

    /**
     * @param random must be unguessable, except in tests
     */
    public ResumeTokens(Random random) {
        this.random = random;
    }

    /**
     * Issues and registers the token of a new connection.
     *
     * @param earlier the {@link #origins} of the token that the client has presented
     * @param displace closes the new connection as lost; any thread may call it
     */
    public Ticket issue(Origin origin, List<Long> earlier, Principal principal, Runnable displace) {
        List<Long> origins = Stream.concat(Stream.of(origin.pack()), earlier.stream())
                .distinct()
                .limit(MAX_ORIGINS)
                .toList();
        ByteBuffer out = ByteBuffer.allocate(SECRET_BYTES + origins.size() * Long.BYTES);
        out.put(randomBytes(SECRET_BYTES));
        origins.forEach(out::putLong);
        byte[] token = out.array();
        Ticket ticket = new Ticket(token, principal.tenantId(), principal.keyName(), displace);
        byToken.put(HexFormat.of().formatHex(token), ticket);
        return ticket;
    }

    /**
     * Returns the ticket of a connection that is still open on this node, or null. The token must be presented with the
     * same API key of the same tenant.
     */
    public @Nullable Ticket find(byte[] token, Principal principal) {
        Ticket ticket = token.length == 0 ? null : byToken.get(HexFormat.of().formatHex(token));
        boolean sameKey =
                ticket != null && ticket.tenantId == principal.tenantId() && ticket.keyName.equals(principal.keyName());
        return sameKey ? ticket : null;
    }

    /**
     * Returns the packed origins in a token of any node, the latest first. Returns none if the bytes do not have the
     * length of a token. Nothing else is verified, so the client can choose the origins.
     */
    public static List<Long> origins(byte[] token) {
        int count = (token.length - SECRET_BYTES) / Long.BYTES;
        if (count > MAX_ORIGINS || token.length % Long.BYTES != 0) {
            return List.of();
        }
        ByteBuffer in = ByteBuffer.wrap(token);
        return IntStream.range(0, count)
                .mapToObj(i -> in.getLong(SECRET_BYTES + i * Long.BYTES))
                .toList();
    }

    /** Unregisters the token of a session that has ended. The client can still resume with it; see {@link #origins}. */
    public void unregister(Ticket ticket) {
        byToken.remove(HexFormat.of().formatHex(ticket.token));
    }

    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a positive number that cannot be guessed. */
    public long randomNumber() {
        return 1 + (random.nextLong() >>> 2);
    }

    int size() {
        return byToken.size();
    }

    /** A registered token, its owner, and the task that closes its connection. */
    public record Ticket(byte[] token, long tenantId, String keyName, Runnable displace) {}
}
