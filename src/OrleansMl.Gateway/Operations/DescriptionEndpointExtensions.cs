using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.OpenApi;

namespace OrleansMl.Gateway.Operations;

/// <summary>Declares OpenAPI details that cannot be inferred from handlers. A test fails on under-documented routes.</summary>
internal static class DescriptionEndpointExtensions
{
    /// <summary>Assigns the endpoint to an API area and serializes its handler's return value as the response.</summary>
    public static TBuilder InArea<TBuilder>(this TBuilder builder, string area)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithTags(area).AddEndpointFilter(JsonResults.FilterAsync);

    /// <summary>Documents a query parameter.</summary>
    public static TBuilder TakesQuery<TBuilder>(
        this TBuilder builder,
        string name,
        string description,
        JsonSchemaType type = JsonSchemaType.String,
        bool isList = false,
        bool isRequired = false
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(
            new DescribedParameter(name, description, type, IsList: isList, IsRequired: isRequired)
        );

    /// <summary>Documents a request header.</summary>
    public static TBuilder TakesHeader<TBuilder>(
        this TBuilder builder,
        string name,
        string description,
        JsonSchemaType type = JsonSchemaType.String
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(
            new DescribedParameter(name, description, type, ParameterLocation.Header)
        );

    /// <summary>Documents the paging parameters.</summary>
    public static TBuilder TakesPage<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder
            .TakesQuery("offset", "Number of items to skip; default 0.", JsonSchemaType.Integer)
            .TakesQuery(
                "limit",
                $"Maximum number of items, 1 to {QueryReading.MaxPage}; default 100.",
                JsonSchemaType.Integer
            );

    /// <summary>Documents the command ID parameter.</summary>
    public static TBuilder TakesCommandId<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.TakesQuery(
            "commandId",
            "Idempotency key chosen by the caller: reusing a key returns the original response."
        );

    /// <summary>Documents the priority parameter.</summary>
    public static TBuilder TakesPriority<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.TakesQuery(
            "priority",
            "Queue priority, -100 to 100; higher values run sooner; default 0.",
            JsonSchemaType.Integer
        );

    /// <summary>Documents the request body.</summary>
    public static TBuilder TakesBody<TBuilder>(
        this TBuilder builder,
        Type type,
        string contentType = "application/json"
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new DescribedBody(type, contentType));

    /// <summary>Declares that the endpoint takes no body, although its HTTP method allows one.</summary>
    public static TBuilder TakesNoBody<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new DescribedBody(null));
}
