package io.sluice.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files as editors and shells save them: UTF-8 or UTF-16, with or without a byte order mark. */
public final class TextFiles {
    private static final int MOST_MB = 16;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFiles() {}

    /**
     * Returns the text without a byte order mark, and with LF in the place of CRLF.
     *
     * @throws IOException also when the file is no text; the message never holds any of its content
     */
    public static String read(Path file) throws IOException {
        return decode(bytes(file), file.toString());
    }

    /** The same for a stream, which stays open. @param name for messages */
    public static String read(InputStream in, String name) throws IOException {
        return decode(bytes(in, name), name);
    }

    /** A file as it is, within the limit for text. */
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(in, file.toString());
        }
    }

    private static byte[] bytes(InputStream in, String file) throws IOException {
        byte[] bytes = in.readNBytes((MOST_MB << 20) + 1);
        if (bytes.length > MOST_MB << 20) {
            throw new IOException(file + " is larger than " + MOST_MB + "MB; is this the right file?");
        }
        return bytes;
    }

    private static String decode(byte[] bytes, String file) throws IOException {
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean broken = charsetOf(bytes)
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        String text = decoded.flip().toString();
        int nul = text.indexOf(0);
        if (broken || nul >= 0) {
            String before = nul < 0 ? text : text.substring(0, nul);
            long line = 1 + before.chars().filter(c -> c == '\n').count();
            throw new IOException("line " + line + " of " + file + " is not UTF-8 or UTF-16: save the file as UTF-8");
        }
        return (text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text).replace("\r\n", "\n");
    }

    /**
     * Returns a file of certificates or keys as their parsers take it: text as UTF-8, anything else as it is.
     *
     * @throws UncheckedIOException when it cannot be read
     */
    public static byte[] pem(String file) {
        try {
            return read(Path.of(file)).getBytes(StandardCharsets.UTF_8);
        } catch (IOException noText) {
            try {
                return bytes(Path.of(file));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }
    }

    /** UTF-16 without a mark shows by the zero byte of its first character. */
    private static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        } else if (bytes[0] == 0 || (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)) {
            return StandardCharsets.UTF_16BE;
        } else if (bytes[1] == 0 || (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE)) {
            return StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
