<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>concordat-node</artifactId>
  <name>Concordat node</name>
  <description>Embeds a member of a replicated group in a program.</description>
  <properties>
    <!-- Much of the time of these tests is waiting for clusters. -->
    <forkCount>2</forkCount>
  </properties>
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
      <artifactId>concordat-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>concordat-engine</artifactId>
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
      <artifactId>concordat-storage</artifactId>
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
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- A program that chooses no version gets the newest, which also runs its own generated code. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- Faster signatures. On other platforms it does not load, and Bouncy Castle signs. -->
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
</project>
