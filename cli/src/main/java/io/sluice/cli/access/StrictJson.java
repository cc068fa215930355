package io.sluice.cli.access;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.BoundedYaml;
import io.sluice.config.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads one JSON value, and refuses input of which a part would be dropped: a second value, or a repeated field. */
public final class StrictJson {
    /** In one file: names, single values, lists and objects together. */
    public static final int MOST_VALUES = 5_000_000;

    private StrictJson() {}

    public static JsonNode read(byte[] bytes) throws IOException {
        return read(bytes, AdminApi.JSON.reader());
    }

    /** The text of a file, within the limits of depth and size. */
    public static JsonNode document(String text, ObjectReader reader) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try (JsonParser parser = AdminApi.JSON.createParser(bytes)) {
            int valueCount = 0;
            while (parser.nextToken() != null) {
                if (parser.getParsingContext().getNestingDepth() > BoundedYaml.MOST_LEVELS) {
                    throw new JsonParseException(
                            parser,
                            "it is nested more than " + BoundedYaml.MOST_LEVELS
                                    + " levels deep; is this the right file?");
                } else if (!parser.currentToken().isStructEnd() && ++valueCount > MOST_VALUES) {
                    throw new JsonParseException(parser, "it has more than " + MOST_VALUES + " values: split it");
                }
            }
            return read(bytes, reader);
        } catch (StreamConstraintsException | NumberFormatException e) {
            throw new IOException("a name or number in it is too long; is this the right file?", e);
        }
    }

    private static JsonNode read(byte[] bytes, ObjectReader reader) throws IOException {
        try (JsonParser parser = AdminApi.JSON.createParser(bytes)) {
            parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
            JsonNode node = reader.readTree(parser);
            if (parser.nextToken() != null) {
                long at = parser.currentTokenLocation().getByteOffset() + 1;
                throw new JsonParseException(parser, "a second value begins at byte " + at + ", where one is expected");
            }
            return node == null ? MissingNode.getInstance() : node;
        }
    }

    /** What is wrong with a file. It does not repeat a word without quotes, which may be a secret. */
    public static String problem(JsonProcessingException mistake) {
        return mistake.getOriginalMessage().replaceAll("token '[^']*'", "token");
    }

    /** The object in the file that an option names. */
    public static ObjectNode file(String option, Path file) {
        try {
            JsonNode node = document(TextFiles.read(file), AdminApi.JSON.reader());
            if (node instanceof ObjectNode object) {
                return object;
            }
            throw new CliException(option + ": " + file + " should contain one JSON object");
        } catch (JsonProcessingException e) {
            String line = e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
            throw new CliException(option + ": " + file + line + " cannot be read: " + problem(e));
        } catch (NoSuchFileException e) {
            throw new CliException(option + ": " + file + " cannot be read: there is no such file");
        } catch (IOException e) {
            throw new CliException(option + ": " + file + " cannot be read: " + e.getMessage());
        }
    }
}
