<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.concordat</groupId>
    <artifactId>concordat-benchmark</artifactId>
    <version>1</version>
  </parent>
  <artifactId>benchmark-jgroups</artifactId>
  <dependencies>
    <dependency>
      <groupId>io.concordat</groupId>
      <artifactId>benchmark-jackson</artifactId>
      <version>1</version>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups</artifactId>
      <version>5.5.7.Final</version>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups-raft</artifactId>
      <version>1.1.4.Final</version>
    </dependency>
  </dependencies>
</project>
