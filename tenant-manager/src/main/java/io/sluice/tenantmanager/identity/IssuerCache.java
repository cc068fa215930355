package io.sluice.tenantmanager.identity;

import io.sluice.tenantmanager.control.identity.TokenIssuer;
import java.io.IOException;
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
 * The keys of all issuers, fetched ahead so that no login waits for a provider.
 *
 * <p><em>Invariants:</em> keys stay while their provider fails, and go when its origin is no longer listed. Safe for
 * any thread; never blocks.
 */
public final class IssuerCache {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerCache.class);
    private static final long REFRESH_MS = 300_000;
    /** Between two fetches, after a failure or for tokens with an unknown key. */
    private static final long PAUSE_MS = 10_000;

    private final ProviderCalls calls;
    private final LongSupplier nowMs;
    private final Map<TokenIssuer, Entry> entries = new ConcurrentHashMap<>();

    public IssuerCache(ProviderCalls calls, LongSupplier nowMs) {
        this.calls = calls;
        this.nowMs = nowMs;
    }

    /** Tenants that differ only in their audience share their keys. */
    private static TokenIssuer source(TokenIssuer issuer) {
        return new TokenIssuer(issuer.issuer(), "", issuer.jwksUrl(), issuer.jwks());
    }

    private Entry entry(TokenIssuer issuer) {
        return entries.computeIfAbsent(source(issuer), Entry::new);
    }

    /** Null while there are none. */
    public @Nullable IssuerKeys keys(TokenIssuer issuer) {
        Entry entry = entry(issuer);
        if (entry.keys == null) {
            entry.fetchIfDue();
        }
        return entry.keys;
    }

    /** A token names an unknown key. Returns whether the provider is being asked for it. */
    boolean asksAgain(TokenIssuer issuer) {
        return issuer.jwks() == null && entry(issuer).asksAgain();
    }

    /** Fetches now, before an issuer is put into force. @param origins those that will hold then */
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
            return calls.inLane(ProviderCalls.originOf(url), () -> IssuerKeys.load(issuer, through));
        }
        try {
            return issuer.jwks() == null
                    ? CompletableFuture.failedFuture(ProviderCalls.notListed(url))
                    : CompletableFuture.completedFuture(IssuerKeys.load(issuer, through));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Fetches what is missing or old, and forgets the keys of other issuers. */
    public void maintain(Stream<TokenIssuer> inForce) {
        Set<TokenIssuer> wanted = inForce.map(IssuerCache::source).collect(Collectors.toSet());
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
        private boolean failing;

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
            if (nowMs.getAsLong() - loadedMs >= (failing ? PAUSE_MS : REFRESH_MS)) {
                fetch();
            }
        }

        synchronized boolean asksAgain() {
            boolean due = nowMs.getAsLong() - askedMs >= PAUSE_MS;
            if (due) {
                askedMs = nowMs.getAsLong();
                fetch();
            }
            return due || fetching;
        }

        private void fetch() {
            if (!fetching) {
                fetching = true;
                var unused = load(issuer, calls).whenComplete(this::loaded);
            }
        }

        synchronized void loaded(@Nullable IssuerKeys fetched, @Nullable Throwable failure) {
            if (failure == null) {
                keys = fetched;
            } else if (!failing) {
                LOG.warn("the keys at {} could not be fetched: {}", IssuerKeys.firstUrl(issuer), failure.getMessage());
            }
            failing = failure != null;
            fetching = false;
            loadedMs = nowMs.getAsLong();
        }
    }
}
