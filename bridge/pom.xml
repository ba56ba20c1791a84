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

  <artifactId>rotamq-bridge</artifactId>
  <name>RotaMQ bridge</name>
  <description>Bridges to other MQTT brokers</description>

  <dependencies>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rotamq</groupId>
      <artifactId>rotamq-tools</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-mqtt</artifactId>
    </dependency>
  </dependencies>
</project>
