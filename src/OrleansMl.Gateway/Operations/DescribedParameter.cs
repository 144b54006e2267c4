using Microsoft.OpenApi;

namespace OrleansMl.Gateway.Operations;

/// <summary>Endpoint metadata that documents a manually read parameter.</summary>
/// <param name="Type">The value type. A list is passed by repeating the parameter.</param>
internal sealed record DescribedParameter(
    string Name,
    string Description,
    JsonSchemaType Type = JsonSchemaType.String,
    ParameterLocation In = ParameterLocation.Query,
    bool IsList = false,
    bool IsRequired = false
)
{
    public OpenApiParameter ToOpenApi() =>
        new()
        {
            Name = Name,
            In = In,
            Description = Description,
            Required = IsRequired,
            Schema = IsList
                ? new OpenApiSchema
                {
                    Type = JsonSchemaType.Array,
                    Items = new OpenApiSchema { Type = Type },
                }
                : new OpenApiSchema { Type = Type },
        };
}
