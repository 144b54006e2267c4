using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Builds the JSON schemas of queries and protobuf messages, so that <see cref="SampleJson"/> can fill them like any body.</summary>
internal static class JsonSchemas
{
    public static JsonObject OfFields(
        IEnumerable<(string Name, JsonNode Schema, bool IsRequired)> fields
    )
    {
        var all = fields.ToList();
        return new()
        {
            ["type"] = "object",
            ["properties"] = new JsonObject(
                all.Select(field => KeyValuePair.Create(field.Name, (JsonNode?)field.Schema))
            ),
            ["required"] = new JsonArray([
                .. all.Where(field => field.IsRequired).Select(field => (JsonNode)field.Name),
            ]),
        };
    }

    public static JsonObject Of(MessageDescriptor message, int depth = 0) =>
        OfFields(
            message
                .Fields.InDeclarationOrder()
                .Where(field =>
                    !field.IsMap
                    && field.FieldType is not (FieldType.Bytes or FieldType.Enum)
                    && field.RealContainingOneof is null
                    && depth < 4
                )
                .Select(field =>
                {
                    var schema =
                        field.FieldType is FieldType.Message
                            ? Of(field.MessageType, depth + 1)
                            : new JsonObject
                            {
                                ["type"] = field.FieldType switch
                                {
                                    FieldType.String => "string",
                                    FieldType.Bool => "boolean",
                                    _ => "integer",
                                },
                            };
                    return (
                        field.Name,
                        field.IsRepeated
                            ? new JsonObject { ["type"] = "array", ["items"] = schema }
                            : (JsonNode)schema,
                        false
                    );
                })
        );
}
