package barnabas.broker;

import barnabas.wire.ApiKey;
import barnabas.wire.Payload;
import barnabas.wire.RequestMessage;
import barnabas.wire.Uuid;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;

/// Builds a minimal request for any API. Every list has one element, and topic, group and
/// transactional id share one name.
record PlainRequests(String name, Uuid topicId) {

  RequestMessage request(ApiKey key) {
    try {
      return (RequestMessage)
          struct(Class.forName("barnabas.wire." + key.protocolName() + "Request"));
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private Object struct(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] fields = type.getRecordComponents();
    Object[] values = new Object[fields.length];
    Class<?>[] types = new Class<?>[fields.length];
    for (int i = 0; i < fields.length; i++) {
      Object usual = fields[i].getAccessor().invoke(type.getField("DEFAULT").get(null));
      types[i] = fields[i].getType();
      values[i] =
          switch (fields[i].getName()) {
            case "unknownTags", "forgottenTopicsData" -> usual;
            case "topicId" -> type.getName().contains("Metadata") ? usual : topicId;
            case "maxRecords" -> 1;
            case "acknowledgementBatches" -> usual;
            case "clientInstanceId" -> topicId;
            case "acks" -> (short) -1;
            case "resourceType", "resourceTypeFilter", "operation", "permissionType" -> (byte) 2;
            case "principal" -> "User:" + name;
            default -> value(fields[i].getGenericType(), usual);
          };
    }
    return type.getDeclaredConstructor(types).newInstance(values);
  }

  private Object value(Type type, Object usual) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType list) {
      Class<?> element = (Class<?>) list.getActualTypeArguments()[0];
      return List.of(element.isRecord() ? struct(element) : value(element, null));
    }
    return switch (((Class<?>) type).getSimpleName()) {
      case "Byte" -> (byte) 2;
      case "Integer" -> 0;
      case "Long" -> 0L;
      case "String" -> name;
      case "Payload" -> Payload.of(OneNode.batch("one"));
      default -> usual;
    };
  }
}
