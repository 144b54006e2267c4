using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Gateway.Operations;

/// <summary>Reads request bodies that hold a YAML or JSON definition.</summary>
internal static class DocumentText
{
    /// <summary>The documented media types other than JSON.</summary>
    public static readonly string[] Types = ["application/yaml", "text/yaml", "text/plain"];

    /// <summary>All YAML media types, for routes that accept nothing else.</summary>
    public static readonly string[] AllTypes =
    [
        "application/yaml",
        "application/x-yaml",
        "text/yaml",
        "text/x-yaml",
        "text/plain",
    ];

    /// <summary>The body as text.</summary>
    /// <param name="what">The document kind for error messages, such as <c>job</c>.</param>
    public static async Task<string> ReadAsync(HttpContext context, string what)
    {
        using var body = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxBodyBytes,
            nameof(GatewayOptions.MaxBodyBytes)
        );
        return Read(body.Span, what);
    }

    /// <summary>A body's bytes as text.</summary>
    /// <exception cref="RequestException">The body is not valid text.</exception>
    public static string Read(ReadOnlySpan<byte> body, string what)
    {
        try
        {
            return StrictText.Decode(body, $"The {what}");
        }
        catch (InvalidInputException e)
        {
            throw RequestException.Invalid(e.Message);
        }
    }
}
