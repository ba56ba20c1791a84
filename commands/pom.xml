<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rotamq</groupId>
    <artifactId>rotamq</artifactId>
    <version>2.0.0</version>
  </parent>

  <artifactId>rotamq-commands</artifactId>
  <name>RotaMQ commands</name>
  <description>The commands that call a running broker's admin API</description>

  <dependencies>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-tools</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
  </dependencies>
</project>
