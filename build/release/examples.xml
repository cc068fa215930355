<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds the example projects together. It is not their parent, so each can be copied alone. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>examples</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>testkit/vertx-example</module>
    <module>testkit/example</module>
    <module>connectors/spring-example</module>
  </modules>
</project>
