package io.sluice.log.api;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * Reads the node id from a certificate. The id is in one subject alternative name of type URI,
 * {@code urn:sluice:node:ID}.
 *
 * <p>The host name cannot identify a node: a node keeps its id when its address changes, and two nodes may share a
 * host.
 */
public final class NodeCertificate {
    private static final String PREFIX = "urn:sluice:node:";
    private static final int URI_NAME = 6;

    private NodeCertificate() {}

    /** Returns the node id in the certificate, or an empty string if it has none or several. */
    public static String nodeId(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            List<String> ids = (names == null ? List.<List<?>>of() : names)
                    .stream()
                            .filter(name -> name.get(0).equals(URI_NAME))
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(uri -> uri.startsWith(PREFIX))
                            .map(uri -> uri.substring(PREFIX.length()))
                            .toList();
            return ids.size() == 1 ? ids.get(0) : "";
        } catch (CertificateParsingException unreadable) {
            return "";
        }
    }
}
