using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Generates the calls of a grain method from its parameters' types.</summary>
internal static class GrainRequests
{
    public static Endpoint Of(MethodInfo method)
    {
        var name = $"{method.DeclaringType!.Name}.{method.Name}";
        var parameters = method
            .GetParameters()
            .Where(parameter => parameter.ParameterType != typeof(CancellationToken))
            .ToList();
        var takesDocument =
            parameters.Exists(parameter => parameter.Name is "document" or "yaml")
            || Samples.HasDocumentsFor(name);
        var keys = Samples.GrainKeys(
            method,
            AttributeOf<GrainResourceAttribute>(method),
            takesDocument
        );
        var bodies = takesDocument
            ? Samples.DocumentsFor(name).Select(document => Arguments(0, document))
            : Enumerable.Range(0, SampleJson.Variants).Select(variant => Arguments(variant, null));
        var requests =
            from key in keys
            from body in bodies.Distinct()
            select new Request(key, body) { HasDocument = takesDocument };
        return new(
            name,
            Protocol.Grain,
            Endpoints.IsRead(name, AttributeOf<ClientAccessAttribute>(method)!.Any),
            [.. requests]
        )
        {
            GrainMethod = method,
        };

        string Arguments(int variant, Samples.Document? document) =>
            new JsonObject(
                parameters.Select(parameter =>
                {
                    var schema = ContractsJson.Options.GetJsonSchemaAsNode(
                        parameter.ParameterType,
                        new() { TransformSchemaNode = DescribeTime }
                    );
                    return KeyValuePair.Create(
                        parameter.Name!,
                        new SampleJson(schema, variant, document).Fill(
                            schema,
                            method.Name,
                            parameter.Name!
                        )
                    );
                })
            ).ToJsonString();
    }

    // The exporter knows no schema for a type with a converter.
    private static JsonNode DescribeTime(JsonSchemaExporterContext context, JsonNode schema) =>
        (Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type)
        == typeof(DateTimeOffset)
            ? System.Text.Json.JsonSerializerOptions.Default.GetJsonSchemaAsNode(
                context.TypeInfo.Type
            )
            : schema;

    public static T? AttributeOf<T>(MethodInfo method)
        where T : Attribute =>
        method.GetCustomAttribute<T>() ?? method.DeclaringType!.GetCustomAttribute<T>();
}
