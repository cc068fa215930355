package io.sluice.app.tls;

import io.sluice.app.start.StartRefused;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.config.TextFiles;
import io.sluice.log.api.NodeCertificate;
import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This node's certificate for the other nodes, checked as they will check it. Each mistake is named, with its remedy.
 */
final class ClusterCertificate {
    private static final Pattern PKCS8 =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final String RENEW =
            ": create a new certificate with `./sluice ca issue NODE_ID --host HOST --renew`";

    private final ClusterTlsSettings settings;
    private final List<String> problems = new ArrayList<>();

    private ClusterCertificate(ClusterTlsSettings settings) {
        this.settings = settings;
    }

    /**
     * Reads each of the three files once.
     *
     * @throws StartRefused with everything that is wrong with the three files
     */
    static NodeCredentials check(ClusterTlsSettings settings, String nodeId, Instant now) throws StartRefused {
        ClusterCertificate check = new ClusterCertificate(settings);
        List<X509Certificate> chain = check.certificates("cluster.tls.cert", settings.cert());
        List<X509Certificate> trusted = check.certificates("cluster.tls.ca", settings.ca());
        PrivateKey key = null;
        if (chain.stream().skip(1).anyMatch(link -> NodeCertificate.nodeId(link).equals(nodeId))
                && !NodeCertificate.nodeId(chain.get(0)).equals(nodeId)) {
            check.problems.add("cluster.tls.cert has the wrong order: put this node's certificate first, and its"
                    + " intermediate CAs after it");
        } else if (!chain.isEmpty()) {
            check.checkDates("cluster.tls.cert", chain.get(0), now, RENEW);
            check.checkNode(chain.get(0), nodeId);
            key = check.checkKey(chain.get(0).getPublicKey());
        }
        trusted.forEach(ca ->
                check.checkDates("cluster.tls.ca", ca, now, ": create a new CA, and issue new certificates with it"));
        if (check.problems.isEmpty()) {
            check.checkIssuer(chain, trusted, now);
        }
        if (key == null || !check.problems.isEmpty()) {
            throw new StartRefused("TLS between nodes: " + String.join("; ", check.problems));
        }
        return new NodeCredentials(chain, key, trusted);
    }

    private List<X509Certificate> certificates(String setting, String file) {
        try {
            List<X509Certificate> found =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(TextFiles.pem(file)))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (found.isEmpty()) {
                problems.add(setting + " " + file + " contains no certificate");
            }
            return found;
        } catch (UncheckedIOException e) {
            unreadable(setting, file, e);
            return List.of();
        } catch (GeneralSecurityException e) {
            problems.add(setting + " " + file + " can't be read as PEM certificates (" + e.getMessage() + ")");
            return List.of();
        }
    }

    private void unreadable(String setting, String file, UncheckedIOException failure) {
        problems.add(setting + " " + file + " can't be read (" + failure.getCause() + "): check its path and its mode");
    }

    private void checkDates(String setting, X509Certificate certificate, Instant now, String remedy) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (now.isAfter(to)) {
            problems.add(setting + " has expired, on " + to + remedy);
        } else if (now.isBefore(from)) {
            problems.add(setting + " is not valid before " + from + ": check this machine's clock");
        }
    }

    private void checkNode(X509Certificate certificate, String nodeId) {
        String named = NodeCertificate.nodeId(certificate);
        if (!named.equals(nodeId)) {
            problems.add("cluster.tls.cert names " + (named.isEmpty() ? "no node" : "node " + named)
                    + ", but node.id is " + nodeId + ": create a certificate with `./sluice ca issue " + nodeId
                    + " --host HOST`, or have your own CA add the URI urn:sluice:node:" + nodeId
                    + " as a subject alternative name");
        }
    }

    private @Nullable PrivateKey checkKey(PublicKey certified) {
        try {
            Matcher pem = PKCS8.matcher(new String(TextFiles.pem(settings.key()), StandardCharsets.US_ASCII));
            if (!pem.find()) {
                problems.add(
                        "cluster.tls.key contains no PKCS#8 private key (openssl pkcs8 -topk8 -nodes converts others)");
                return null;
            }
            byte[] encoded = Base64.getMimeDecoder().decode(pem.group(1));
            PrivateKey key =
                    KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (!belong(key, certified)) {
                problems.add("cluster.tls.key is not the key of cluster.tls.cert");
            }
            return key;
        } catch (UncheckedIOException e) {
            unreadable("cluster.tls.key", settings.key(), e);
            return null;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            problems.add("cluster.tls.key can't be read as the key of cluster.tls.cert (" + e.getMessage()
                    + "): give that certificate's key, which must be RSA, EdDSA, or EC on a NIST curve");
            return null;
        }
    }

    static boolean belong(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String algorithm = switch (certified.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> certified.getAlgorithm();
        };
        byte[] probe = {1, 2, 3};
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(probe);
        byte[] signature = signer.sign();
        signer.initVerify(certified);
        signer.update(probe);
        return signer.verify(signature);
    }

    private void checkIssuer(List<X509Certificate> chain, List<X509Certificate> trusted, Instant now) {
        try {
            Set<TrustAnchor> anchors =
                    trusted.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet());
            PKIXParameters parameters = new PKIXParameters(anchors);
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(now));
            List<X509Certificate> path =
                    chain.stream().filter(link -> !trusted.contains(link)).toList();
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
        } catch (GeneralSecurityException e) {
            problems.add("cluster.tls.cert was not issued by the CA in cluster.tls.ca (" + e.getMessage()
                    + "): all nodes need certificates from the same CA. If an intermediate CA has issued it, append"
                    + " that CA to cluster.tls.cert");
        }
    }
}
