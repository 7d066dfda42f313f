<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.16.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>concordat-services</artifactId>
  <name>Concordat services</name>
  <description>Replicated counters, locks, elections and rate limits, with their clients.</description>
  <dependencies>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-client-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-engine</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
