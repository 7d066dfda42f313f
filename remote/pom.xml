<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>concordat-client</artifactId>
  <name>Concordat client</name>
  <description>The remote client of a cluster, without the engine and RocksDB.</description>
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
      <artifactId>concordat-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-pbft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-net</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-services</artifactId>
    </dependency>
    <dependency>
      <groupId>org.tomlj</groupId>
      <artifactId>tomlj</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only for CallTraces. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-observation</artifactId>
      <version>${micrometer.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- A program that chooses no version gets the newest, which also runs its own generated code. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
  </dependencies>
</project>
