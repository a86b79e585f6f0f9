<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>testkit-schemas</artifactId>
  <description>The schema registry for the testkit, and the tests of the registry in a running broker</description>
  <properties>
    <!-- Otherwise a second build shades the shaded jar. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <artifact.sourcepath>services/schemas/registry/src/main/java</artifact.sourcepath>
    <prelink.phase>package</prelink.phase>
    <prelink.lambdas>false</prelink.lambdas>
    <artifact.phase>verify</artifact.phase>
    <artifact.install.phase>install</artifact.install.phase>
  </properties>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>prelink</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>testkit</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Applications have their own Avro, Protobuf, Jackson and Jetty, so all libraries are relocated. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>dev.barnabas:http</include>
                  <include>dev.barnabas:schemas-*</include>
                  <include>com.fasterxml.jackson.core:*</include>
                  <include>com.github.ben-manes.caffeine:*</include>
                  <include>com.google.code.gson:*</include>
                  <include>com.google.protobuf:*</include>
                  <include>com.networknt:*</include>
                  <include>com.squareup.*:*</include>
                  <include>org.apache.avro:*</include>
                  <include>org.eclipse.jetty:*</include>
                  <include>org.jetbrains.kotlin:*</include>
                </includes>
              </artifactSet>
              <!-- The testkit's jar has pcollections and RE2/J. -->
              <relocations>
                <relocation><pattern>org.apache.avro.</pattern><shadedPattern>barnabas.shaded.avro.</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.jackson.</pattern><shadedPattern>barnabas.shaded.jackson.</shadedPattern></relocation>
                <relocation><pattern>com.github.benmanes.caffeine.</pattern><shadedPattern>barnabas.shaded.caffeine.</shadedPattern></relocation>
                <relocation><pattern>com.google.protobuf.</pattern><shadedPattern>barnabas.shaded.protobuf.</shadedPattern></relocation>
                <relocation><pattern>com.google.gson.</pattern><shadedPattern>barnabas.shaded.gson.</shadedPattern></relocation>
                <relocation><pattern>com.google.re2j.</pattern><shadedPattern>barnabas.shaded.re2j.</shadedPattern></relocation>
                <relocation><pattern>com.squareup.wire.</pattern><shadedPattern>barnabas.shaded.wire.</shadedPattern></relocation>
                <relocation><pattern>okio.</pattern><shadedPattern>barnabas.shaded.okio.</shadedPattern></relocation>
                <relocation><pattern>kotlin.</pattern><shadedPattern>barnabas.shaded.kotlin.</shadedPattern></relocation>
                <relocation><pattern>com.networknt.</pattern><shadedPattern>barnabas.shaded.networknt.</shadedPattern></relocation>
                <relocation><pattern>org.eclipse.jetty.</pattern><shadedPattern>barnabas.shaded.jetty.</shadedPattern></relocation>
                <relocation><pattern>org.pcollections.</pattern><shadedPattern>barnabas.shaded.pcollections.</shadedPattern></relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After the shade plugin, whose jar it marks for Java 21. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
