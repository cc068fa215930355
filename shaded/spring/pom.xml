<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.sluice</groupId>
    <artifactId>sluice-parent</artifactId>
    <version>0.7.0</version>
    <relativePath>../../parent/pom.xml</relativePath>
  </parent>

  <artifactId>sluice-spring-boot-starter-shaded</artifactId>
  <name>Sluice shaded spring</name>
  <description>The Spring starter on the shaded client. It has no classes of its own.</description>

  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.sluice</groupId>
      <artifactId>sluice-client-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.sluice</groupId>
      <artifactId>sluice-spring-boot-starter</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.sluice</groupId>
          <artifactId>sluice-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For Spring Boot 3, where an application without a web starter has no Jackson. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>
</project>
