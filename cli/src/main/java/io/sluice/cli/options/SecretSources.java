package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import io.sluice.config.InputText;
import io.sluice.config.TextFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Reads the secret of a key from a file or a variable. No option takes the secret itself, since other users can read
 * the arguments of a process. No error repeats the name of the source: it may be the secret, given by mistake.
 */
public final class SecretSources {
    private SecretSources() {}

    /** @param field the option or field, for errors @param file {@code -} for standard input */
    public static String file(String field, Path file) {
        try {
            boolean piped = file.toString().equals("-");
            return stripped(field, piped ? TextFiles.read(System.in, "standard input") : TextFiles.read(file));
        } catch (FileSystemException e) {
            throw CliException.usage(field + ": the file is missing or may not be read: check its path and its owner");
        } catch (IOException e) {
            throw CliException.usage(field + ": the file is not a text file: name a file that has only the secret");
        }
    }

    /** @param field the option or field, for errors */
    public static String variable(String field, String name, Map<String, String> environment) {
        String value = environment.get(name);
        if (value == null) {
            throw CliException.usage(field + ": the variable is not set: export it, and give its name without $");
        }
        return stripped(field, value);
    }

    /** Editors and vaults add a line break. */
    private static String stripped(String field, String text) {
        String secret = InputText.trim(text);
        if (secret.isEmpty()) {
            throw CliException.usage(field + ": the secret is empty: check what the vault has delivered");
        }
        return secret;
    }
}
