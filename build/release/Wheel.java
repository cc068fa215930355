import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Packs the Python client as a wheel, so that a release needs no Python. The same sources give the same bytes.
 * Arguments: the client's directory, the licence file, and the directory for the wheel.
 */
void main(String[] args) throws Exception {
    Path source = Path.of(args[0]);
    String project = Files.readString(source.resolve("pyproject.toml"));
    String name = value(project, "name").replace('-', '_') + "-" + value(project, "version");
    String info = name + ".dist-info/";

    Map<String, byte[]> files = new LinkedHashMap<>();
    for (String module : values(project, "py-modules")) {
        files.put(module + ".py", Files.readAllBytes(source.resolve(module + ".py")));
    }
    files.put(info + "LICENSE", Files.readAllBytes(Path.of(args[1])));
    files.put(info + "METADATA", metadata(project, source).getBytes(UTF_8));
    files.put(info + "WHEEL", """
            Wheel-Version: 1.0
            Generator: sluice
            Root-Is-Purelib: true
            Tag: py3-none-any
            """.getBytes(UTF_8));
    files.put(info + "RECORD", (checksums(files) + info + "RECORD,,\n").getBytes(UTF_8));

    Path wheel = Files.createDirectories(Path.of(args[2])).resolve(name + "-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            ZipEntry entry = new ZipEntry(file.getKey());
            entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
            zip.putNextEntry(entry);
            zip.write(file.getValue());
        }
    }
}

String metadata(String project, Path source) throws IOException {
    List<String> lines = new ArrayList<>(List.of(
            "Metadata-Version: 2.1",
            "Name: " + value(project, "name"),
            "Version: " + value(project, "version"),
            "Summary: " + value(project, "description"),
            "License: " + value(project, "license"),
            "Requires-Python: " + value(project, "requires-python"),
            "Description-Content-Type: text/markdown"));
    values(project, "dependencies").forEach(dependency -> lines.add("Requires-Dist: " + dependency));
    return String.join("\n", lines) + "\n\n" + Files.readString(source.resolve(value(project, "readme")));
}

String checksums(Map<String, byte[]> files) throws NoSuchAlgorithmException {
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    StringBuilder lines = new StringBuilder();
    files.forEach((path, bytes) ->
            lines.append(path + ",sha256=" + base64.encodeToString(sha256.digest(bytes)) + "," + bytes.length + "\n"));
    return lines.toString();
}

String value(String project, String key) {
    return values(project, key).getFirst();
}

/** Returns the quoted strings on the key's line. */
List<String> values(String project, String key) {
    List<String> values = project.lines()
            .filter(line -> line.startsWith(key + " = "))
            .flatMap(line -> Pattern.compile("\"([^\"]*)\"").matcher(line).results())
            .map(string -> string.group(1))
            .toList();
    if (values.isEmpty()) {
        throw new IllegalArgumentException("pyproject.toml must have the key " + key + " with its value on one line");
    }
    return values;
}
