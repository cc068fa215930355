package io.sluice.tenantmanager.identity;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the public keys of all JWT issuers for {@link TokenCheck}. It fetches them in the background, at first and
 * then every five minutes. A login that needs a missing key does not wait for the fetch, but gets a refusal that the
 * client may retry.
 *
 * <p><em>Invariants:</em> keys stay cached while their provider fails. They are evicted when an admin removes the
 * provider's origin ({@code scheme://host:port}) from the list of those that nodes may call. Safe for any thread; only
 * {@link #fetchNow} blocks.
 */
public final class IssuerCache {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerCache.class);
    private static final long REFRESH_MS = 300_000;
    /** The minimum time between two fetches after a failure, or for tokens with an unknown key. */
    private static final long PAUSE_MS = 10_000;

    private static final int MAX_UNKNOWN_KEYS = 32;

    private final ProviderCalls calls;
    private final LongSupplier nowMs;
    private final Map<TokenIssuer, Entry> entries = new ConcurrentHashMap<>();

    public IssuerCache(ProviderCalls calls, LongSupplier nowMs) {
        this.calls = calls;
        this.nowMs = nowMs;
    }

    /**
     * Returns the cache key of an issuer. It omits the audience, so that tenants with the same issuer share its keys.
     */
    private static TokenIssuer source(TokenIssuer issuer) {
        return new TokenIssuer(issuer.issuer(), "", issuer.jwksUrl(), issuer.jwks());
    }

    private Entry entry(TokenIssuer issuer) {
        return entries.computeIfAbsent(source(issuer), Entry::new);
    }

    /** Returns the issuer's cached keys. If there are none, it returns null and starts a fetch if one is due. */
    public @Nullable IssuerKeys keys(TokenIssuer issuer) {
        Entry entry = entry(issuer);
        if (entry.keys == null) {
            entry.fetchIfDue();
        }
        return entry.keys;
    }

    /**
     * Fetches the keys again for a token with an unknown key id, at most once in {@link #PAUSE_MS}. Returns whether a
     * fetch may still find the key, so that the client should retry.
     */
    boolean refetchForKey(TokenIssuer issuer, String keyId) {
        return issuer.jwks() == null && entry(issuer).refetchForKey(keyId.hashCode());
    }

    /** Returns the retryable refusal for a login that needs keys which this node has not fetched. */
    LoginRefused unavailable(TokenIssuer issuer) {
        String problem = entry(issuer).problem;
        return new LoginRefused(
                ErrorCode.UNAVAILABLE,
                problem == null
                        ? "this node has not fetched the issuer's current keys yet: try again"
                        : "this node could not fetch the issuer's keys (" + problem + "): try again");
    }

    /** Fetches the keys, and blocks. Use it only for a token that the provider itself has just sent to this node. */
    void fetchNow(TokenIssuer issuer) throws IOException {
        entry(issuer).loaded(IssuerKeys.load(issuer, calls), null);
    }

    /**
     * Fetches an issuer's keys to test it before it is configured.
     *
     * @param origins the origins that will then be allowed
     */
    public CompletableFuture<IssuerKeys> probe(TokenIssuer issuer, List<String> origins) {
        return load(issuer, calls.withOrigins(origins)).thenApply(keys -> {
            if (issuer.jwks() == null) {
                entry(issuer).loaded(keys, null);
            }
            return keys;
        });
    }

    private CompletableFuture<IssuerKeys> load(TokenIssuer issuer, ProviderCalls through) {
        String url = IssuerKeys.firstUrl(issuer);
        if (issuer.jwks() == null && through.allows(url)) {
            return calls.runInPool(ProviderCalls.originOf(url), () -> IssuerKeys.load(issuer, through));
        }
        try {
            return issuer.jwks() == null
                    ? CompletableFuture.failedFuture(ProviderCalls.notListed(url))
                    : CompletableFuture.completedFuture(IssuerKeys.load(issuer, through));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Refreshes the missing or old keys of the configured issuers, and evicts the keys of all others. */
    public void maintain(Stream<TokenIssuer> configured) {
        Set<TokenIssuer> wanted = configured.map(IssuerCache::source).collect(Collectors.toSet());
        entries.values()
                .removeIf(entry -> !wanted.contains(entry.issuer) && nowMs.getAsLong() - entry.loadedMs > PAUSE_MS);
        wanted.forEach(issuer -> entry(issuer).maintain());
    }

    private final class Entry {
        private final TokenIssuer issuer;
        private volatile @Nullable IssuerKeys keys;
        private volatile long loadedMs;
        private long askedMs;
        private boolean fetching;
        private long fetchCount;
        /** Why the last fetch failed. */
        private volatile @Nullable String problem;
        /** For the hash of each unknown key id, how many fetches had begun when a token first had that id. */
        private final Map<Integer, Long> unknown = new HashMap<>();

        Entry(TokenIssuer issuer) {
            this.issuer = issuer;
        }

        synchronized void maintain() {
            IssuerKeys known = keys;
            if (known != null && !known.urls().stream().allMatch(calls::allows)) {
                keys = null;
                loadedMs = 0;
            }
            fetchIfDue();
        }

        synchronized void fetchIfDue() {
            if (nowMs.getAsLong() - loadedMs >= (problem != null ? PAUSE_MS : REFRESH_MS)) {
                fetch();
            }
        }

        synchronized boolean refetchForKey(int key) {
            if (unknown.size() >= MAX_UNKNOWN_KEYS) {
                unknown.clear();
            }
            long shownAt = unknown.computeIfAbsent(key, first -> fetchCount);
            boolean due = nowMs.getAsLong() - askedMs >= PAUSE_MS;
            if (due) {
                askedMs = nowMs.getAsLong();
                fetch();
            }
            return due || fetching || problem != null || shownAt == fetchCount;
        }

        private void fetch() {
            if (!fetching) {
                fetching = true;
                fetchCount++;
                var unused = load(issuer, calls).whenComplete(this::loaded);
            }
        }

        synchronized void loaded(@Nullable IssuerKeys fetched, @Nullable Throwable failure) {
            if (fetched != null) {
                if (issuer.jwks() == null && !fetched.equals(keys)) {
                    fetched.keys()
                            .skipped()
                            .forEach(key -> LOG.info("{}: {}", IssuerKeys.firstUrl(issuer), key.sentence()));
                }
                keys = fetched;
            } else if (failure != null && problem == null) {
                LOG.warn(
                        "the keys at {} could not be fetched: {}. Keys that were fetched earlier stay in"
                                + " use. If this continues, check the identity provider's address and certificate",
                        IssuerKeys.firstUrl(issuer),
                        failure.getMessage());
            }
            problem = failure == null ? null : String.valueOf(failure.getMessage());
            fetching = false;
            loadedMs = nowMs.getAsLong();
        }
    }
}
