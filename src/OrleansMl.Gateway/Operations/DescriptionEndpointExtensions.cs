using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.OpenApi;

namespace OrleansMl.Gateway.Operations;

/// <summary>How endpoints say what the OpenAPI document can't read off their handlers. A test fails on a route that says too little.</summary>
internal static class DescriptionEndpointExtensions
{
    /// <summary>It belongs to an area of the API, whose handlers return what they answer with.</summary>
    public static TBuilder InArea<TBuilder>(this TBuilder builder, string area)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithTags(area).AddEndpointFilter(JsonResults.FilterAsync);

    /// <summary>It reads a parameter of the query.</summary>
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

    /// <summary>It reads a header.</summary>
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

    /// <summary>It gives a page of a list.</summary>
    public static TBuilder TakesPage<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder
            .TakesQuery("offset", "Number of items to skip; default 0.", JsonSchemaType.Integer)
            .TakesQuery(
                "limit",
                $"Maximum number of items, 1 to {QueryReading.MaxPage}; default 100.",
                JsonSchemaType.Integer
            );

    /// <summary>It takes the command's id.</summary>
    public static TBuilder TakesCommandId<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.TakesQuery(
            "commandId",
            "Idempotency key chosen by the caller: reusing a key returns the original response."
        );

    /// <summary>It takes the priority of what is submitted.</summary>
    public static TBuilder TakesPriority<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.TakesQuery(
            "priority",
            "Queue priority, -100 to 100; higher values run sooner; default 0.",
            JsonSchemaType.Integer
        );

    /// <summary>It reads a body of this type.</summary>
    public static TBuilder TakesBody<TBuilder>(
        this TBuilder builder,
        Type type,
        string contentType = "application/json"
    )
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new DescribedBody(type, contentType));

    /// <summary>It needs no body, though its method could have one.</summary>
    public static TBuilder TakesNoBody<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        builder.WithMetadata(new DescribedBody(null));
}
