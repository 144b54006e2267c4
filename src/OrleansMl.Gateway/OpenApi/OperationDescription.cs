using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.OpenApi;

/// <summary>Completes an operation of the OpenAPI document from its endpoint's metadata: name, parameters, bodies, errors, and who may call.</summary>
internal static class OperationDescription
{
    private const string Json = "application/json";
    private const string Binary = "application/octet-stream";
    private const string Multipart = "multipart/form-data";

    public static async Task DescribeAsync(
        OpenApiOperation operation,
        OpenApiOperationTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        var metadata = context.Description.ActionDescriptor.EndpointMetadata;
        var method = context.Description.HttpMethod ?? "GET";
        Name(operation, method, context.Description.RelativePath ?? "");
        foreach (var parameter in metadata.OfType<DescribedParameter>())
            (operation.Parameters ??= []).Add(parameter.ToOpenApi());
        foreach (var body in metadata.OfType<DescribedBody>())
        {
            if (body.Type is null)
                continue;
            operation.RequestBody ??= new OpenApiRequestBody
            {
                Required = true,
                Content = new Dictionary<string, IOpenApiMediaType>(),
            };
            operation.RequestBody.Content![body.ContentType] = new OpenApiMediaType
            {
                Schema = await context.GetOrCreateSchemaAsync(
                    body.Type,
                    parameterDescription: null,
                    cancellationToken
                ),
            };
        }
        FixSchemas(operation.RequestBody?.Content);
        operation.Responses ??= [];
        foreach (var response in operation.Responses.Values)
            FixSchemas(response.Content);
        await AddErrorAsync(operation, context, cancellationToken);
        Secure(operation, metadata.OfType<AccessRequirement>().LastOrDefault(), context.Document!);
    }

    private static void FixSchemas(IDictionary<string, IOpenApiMediaType>? content)
    {
        foreach (var (type, media) in content?.AsEnumerable() ?? [])
            ((OpenApiMediaType)media).Schema = FixSchema(type, media.Schema);
    }

    // A HEAD operation is named after its GET operation.
    private static void Name(OpenApiOperation operation, string method, string path)
    {
        operation.OperationId ??= OperationNames.Of(method == "HEAD" ? "GET" : method, path);
        if (method == "HEAD")
            operation.OperationId =
                $"head{char.ToUpperInvariant(operation.OperationId[0])}{operation.OperationId[1..]}";
    }

    private static IOpenApiSchema? FixSchema(string contentType, IOpenApiSchema? schema) =>
        contentType switch
        {
            // Binary outputs follow the JSON, and files are opaque bytes.
            Binary => Bytes("Bytes."),
            Multipart => new OpenApiSchema
            {
                Type = JsonSchemaType.Object,
                Properties = new Dictionary<string, IOpenApiSchema>
                {
                    ["files"] = new OpenApiSchema
                    {
                        Type = JsonSchemaType.Array,
                        Items = Bytes("A file, with its name."),
                    },
                    ["options"] = new OpenApiSchema
                    {
                        Type = JsonSchemaType.String,
                        Description = "Import options: a DatasetImportOptions object as JSON.",
                    },
                },
            },
            // A definition is text in YAML; as JSON it is an object.
            Json when schema is { Type: JsonSchemaType.String } => new OpenApiSchema
            {
                Type = JsonSchemaType.Object,
                Description =
                    "The definition as a JSON object, with the same keys as the YAML file.",
            },
            _ => schema,
        };

    private static OpenApiSchema Bytes(string description) =>
        new()
        {
            Type = JsonSchemaType.String,
            Format = "binary",
            Description = description,
        };

    private static async Task AddErrorAsync(
        OpenApiOperation operation,
        OpenApiOperationTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        var schema = await context.GetOrCreateSchemaAsync(
            typeof(ApiError),
            parameterDescription: null,
            cancellationToken
        );
        var document = context.Document!;
        document.AddComponent(nameof(ApiError), schema);
        operation.Responses!.TryAdd(
            "default",
            new OpenApiResponse
            {
                Description = "An error; the code field identifies its type",
                Content = new Dictionary<string, IOpenApiMediaType>
                {
                    [Json] = new OpenApiMediaType
                    {
                        Schema = new OpenApiSchemaReference(nameof(ApiError), document),
                    },
                },
            }
        );
    }

    // Anonymous access is one option: loopback needs no key until keys are configured.
    private static void Secure(
        OpenApiOperation operation,
        AccessRequirement? need,
        OpenApiDocument document
    )
    {
        need ??= AccessRequirement.Undeclared;
        operation.Security =
            need.Any == Permission.None
                ? []
                :
                [
                    .. OpenApiDescription.Schemes.Keys.Select(name => new OpenApiSecurityRequirement
                    {
                        [new OpenApiSecuritySchemeReference(name, document)] = [],
                    }),
                    new OpenApiSecurityRequirement(),
                ];
    }
}
