package io.sluice.app.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Shows this node's current certificate in each handshake. It does so whichever CAs the peer asks for, so that the peer
 * can log what is wrong with it.
 *
 * <p><em>Invariants:</em> a handshake that spans a renewal gets the key and the chain of the same certificate. Safe for
 * any thread.
 */
final class NodeKeyManager extends X509ExtendedKeyManager {
    private volatile Generation generation;

    /** The number is the alias of the current credentials. */
    private record Generation(long number, NodeCredentials current, NodeCredentials previous) {
        NodeCredentials of(String alias) {
            return alias.equals(Long.toString(number)) ? current : previous;
        }
    }

    NodeKeyManager(NodeCredentials first) {
        generation = new Generation(0, first, first);
    }

    NodeCredentials current() {
        return generation.current();
    }

    synchronized void use(NodeCredentials next) {
        Generation before = generation;
        generation = new Generation(before.number() + 1, next, before.current());
    }

    private @Nullable String alias(String... keyTypes) {
        Generation now = generation;
        String algorithm = now.current().certificate().getPublicKey().getAlgorithm();
        return Arrays.asList(keyTypes).contains(algorithm) ? Long.toString(now.number()) : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return Arrays.stream(new String[] {alias(keyType)})
                .filter(Objects::nonNull)
                .toArray(String[]::new);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return generation.of(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return generation.of(alias).key();
    }
}
