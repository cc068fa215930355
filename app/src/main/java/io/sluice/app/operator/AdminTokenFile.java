package io.sluice.app.operator;

import io.sluice.config.TextFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file of {@code admin.tokenFile}: one or two tokens, each on a line of its own. Blank lines and
 * those that begin with {@code #} do not count.
 *
 * <p>It is strict, since a heading that passed for a token would let in whoever guesses it.
 */
final class AdminTokenFile {
    static final int MAX_TOKENS = 2;
    static final int MIN_LENGTH = 16;
    static final int MAX_LENGTH = 1_024;

    /** A shorter token can be a part of a random one by chance. */
    private static final int MIN_JOINED_LENGTH = 8;

    private static final Pattern CHARACTERS = Pattern.compile("[\\p{Graph}&&[^\"',;]]+");

    private AdminTokenFile() {}

    /**
     * Returns the tokens in the order of their lines.
     *
     * @param inUse tokens that pass whatever they look like, since {@code admin.token} has no rules
     * @param former tokens that were in use before; they pass too, so that a mistake can be taken back
     * @throws IOException with the cause and its remedy, and without any content of the file
     */
    static List<String> read(Path file, List<String> inUse, List<String> former) throws IOException {
        List<String> lines = text(file).lines().map(String::strip).toList();
        List<String> tokens = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            boolean isComment = line.startsWith("#") && !inUse.contains(line);
            if (line.isEmpty() || isComment || tokens.contains(line)) {
                continue;
            }
            String fault = inUse.contains(line) || former.contains(line) ? null : fault(line, inUse);
            if (fault != null) {
                throw new IOException("line " + (i + 1) + " of " + file + " " + fault);
            } else if (tokens.size() == MAX_TOKENS) {
                throw new IOException(file + " has more than " + MAX_TOKENS + " tokens: remove the oldest");
            }
            tokens.add(line);
        }
        if (tokens.isEmpty()) {
            throw new IOException(file + " is empty: write one or two tokens into it, each on a line of its own");
        }
        return List.copyOf(tokens);
    }

    private static String text(Path file) throws IOException {
        // Opening a named pipe would block.
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is missing, or is not a file: create it, and let the node's user read it");
        }
        try {
            return TextFiles.read(file);
        } catch (FileSystemException e) {
            throw new IOException(file + " cannot be read: let the node's user read it", e);
        }
    }

    private static @Nullable String fault(String line, List<String> inUse) {
        if (!CHARACTERS.matcher(line).matches()) {
            return "has a blank, a quote, a comma, a semicolon or a character that is not printable ASCII:"
                    + " write each token on a line of its own, and nothing else";
        } else if (inUse.stream().anyMatch(token -> token.length() >= MIN_JOINED_LENGTH && line.contains(token))) {
            // As after appending to a file without a final line end.
            return "has a token in use and further text: write each token on a line of its own. If the"
                    + " token in use is the faulty one, replace it by an unrelated token first";
        } else if (line.length() < MIN_LENGTH || line.length() > MAX_LENGTH) {
            return "is not a token of " + MIN_LENGTH + " to " + MAX_LENGTH
                    + " characters: create one with `openssl rand -hex 32`";
        }
        return null;
    }
}
