package io.sluice.cli.ca;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A private authority in a folder: {@code ca.pem}, {@code ca.key}, and the files of the nodes that it issued
 * certificates to.
 */
public final class AuthorityFiles {
    static final String NAME = "ca";
    private static final Duration CA_LIFE = Duration.ofDays(3652);
    private static final Duration NODE_LIFE = Duration.ofDays(397);
    private static final Duration RENEWED_BEFORE_END = Duration.ofDays(30);

    private final PemFolder folder;

    public AuthorityFiles(Path dir) {
        this.folder = new PemFolder(dir);
    }

    /** Files that were written, and until when they hold. */
    public record Issued(Path certificate, Path key, Path ca, Instant notAfter) {}

    /** @throws IOException where there is one already, or it can't be written */
    public Issued init(String name) throws IOException, GeneralSecurityException {
        folder.requireNone(NAME);
        Certificates.Identity own = Certificates.authority(name, CA_LIFE);
        folder.write(NAME, own.certificate(), own.key(), false);
        return issued(NAME, own.certificate());
    }

    /**
     * @param renew whether the node's files may be replaced
     * @throws IllegalStateException when the authority is missing or not valid now, or its files don't fit
     */
    public Issued issue(NodeNames names, Duration life, boolean renew) throws IOException, GeneralSecurityException {
        if (!renew) {
            folder.requireNone(names.nodeId());
        }
        Certificates.Identity authority = open();
        Certificates.Identity node = Certificates.node(authority, names, life);
        try {
            node.certificate().verify(authority.certificate().getPublicKey());
        } catch (SignatureException | InvalidKeyException e) {
            throw new IllegalStateException(
                    folder.keyFile(NAME) + " is not the private key of " + folder.certificateFile(NAME)
                            + ": they belong to different CAs",
                    e);
        }
        folder.write(names.nodeId(), node.certificate(), node.key(), renew);
        return issued(names.nodeId(), node.certificate());
    }

    /**
     * What a cluster of this machine needs: makes the authority and what is missing, and renews in time what is there.
     *
     * @return the nodes' files, in their order
     */
    public List<Issued> provide(List<NodeNames> nodes) throws IOException, GeneralSecurityException {
        if (!folder.has(NAME)) {
            init("Sluice CA");
        }
        List<Issued> all = new ArrayList<>();
        for (NodeNames node : nodes) {
            String id = node.nodeId();
            boolean fresh = folder.has(id)
                    && folder.certificate(id)
                            .getNotAfter()
                            .toInstant()
                            .isAfter(Instant.now().plus(RENEWED_BEFORE_END));
            all.add(fresh ? issued(id, folder.certificate(id)) : issue(node, NODE_LIFE, true));
        }
        return all;
    }

    private Certificates.Identity open() throws IOException, GeneralSecurityException {
        try {
            X509Certificate own = folder.certificate(NAME);
            Instant end = own.getNotAfter().toInstant();
            if (Instant.now().isAfter(end)) {
                throw new IllegalStateException("the CA " + folder.certificateFile(NAME) + " has expired, on " + end
                        + ": create a new CA in another directory, and issue new certificates for all nodes");
            }
            return new Certificates.Identity(
                    own, folder.key(NAME, own.getPublicKey().getAlgorithm()));
        } catch (NoSuchFileException missing) {
            throw new IllegalStateException("there is no CA: " + missing.getFile()
                    + " is missing; `./sluice ca init` creates one, and --dir names its directory");
        }
    }

    private Issued issued(String name, X509Certificate certificate) {
        return new Issued(
                folder.certificateFile(name),
                folder.keyFile(name),
                folder.certificateFile(NAME),
                certificate.getNotAfter().toInstant());
    }
}
