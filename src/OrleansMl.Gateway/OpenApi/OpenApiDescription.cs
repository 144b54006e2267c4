using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.OpenApi;

/// <summary>Adds OpenAPI details that cannot be inferred from handlers. Per-operation details are in <see cref="OperationDescription"/>.</summary>
internal static class OpenApiDescription
{
    public const string DocumentName = "v1";

    /// <summary>The supported authentication schemes.</summary>
    public static readonly IReadOnlyDictionary<string, OpenApiSecurityScheme> Schemes =
        new Dictionary<string, OpenApiSecurityScheme>
        {
            ["bearer"] = new()
            {
                Type = SecuritySchemeType.Http,
                Scheme = "bearer",
                Description =
                    "An API key or a token from a configured issuer, sent in the Authorization header. Not required on loopback if no authentication is configured.",
            },
            ["apiKey"] = new()
            {
                Type = SecuritySchemeType.ApiKey,
                In = ParameterLocation.Header,
                Name = "X-Api-Key",
                Description =
                    "An API key, sent in its own header instead of the Authorization header.",
            },
        };

    public static void Configure(OpenApiOptions options)
    {
        // Users generate clients from the document, and not every generator reads the default, 3.2.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.AddSchemaTransformer(
            (schema, context, _) =>
            {
                var type = context.JsonTypeInfo.Type;
                type = Nullable.GetUnderlyingType(type) ?? type;
                // Contract IDs and enums are serialized as strings.
                if (
                    type.IsValueType
                    && type.Namespace?.StartsWith("OrleansMl.Contracts", StringComparison.Ordinal)
                        == true
                )
                {
                    schema.Type = JsonSchemaType.String;
                    schema.Properties = null;
                    // Optional values are omitted, never written as null.
                    schema.Enum = schema.Enum?.OfType<JsonNode>().ToList();
                }
                // The serializer also allows "NaN", which yields a union schema that no client generator maps to a number.
                if (type == typeof(double) || type == typeof(float))
                {
                    schema.Type = JsonSchemaType.Number;
                    schema.AnyOf = null;
                }
                // A converter that also reads integers hides the type.
                if (context.JsonPropertyInfo is { Name: "label", CustomConverter: not null })
                    schema.Type = JsonSchemaType.String | JsonSchemaType.Null;
                // Tools expect an explicit statement that any value is allowed.
                if (type == typeof(JsonElement))
                    schema.Description ??= "Any JSON value.";
                // Generated clients rely on the measure, which every response has. Only a request with a metric can omit it.
                if (type == typeof(AlertRule))
                    schema.Required?.Add("measure");
                return Task.CompletedTask;
            }
        );
        options.AddDocumentTransformer(
            (document, _, _) =>
            {
                document.Info = new OpenApiInfo
                {
                    Title = "OrleansMl",
                    Version = ClusterStatusReader.Version,
                    Description =
                        "The API for a cluster's datasets, training runs, models and predictions. For conventions and error codes, see docs/reference/http-api.md.",
                    License = new OpenApiLicense { Name = "MIT", Identifier = "MIT" },
                };
                foreach (var server in document.Servers ?? [])
                    server.Url = server.Url?.TrimEnd('/');
                document.Components ??= new OpenApiComponents();
                document.Components.SecuritySchemes ??=
                    new Dictionary<string, IOpenApiSecurityScheme>();
                foreach (var (name, scheme) in Schemes)
                    document.Components.SecuritySchemes[name] = scheme;
                return Task.CompletedTask;
            }
        );
        options.AddOperationTransformer(OperationDescription.DescribeAsync);
    }
}
