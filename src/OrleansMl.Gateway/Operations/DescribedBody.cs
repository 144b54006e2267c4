namespace OrleansMl.Gateway.Operations;

/// <summary>Endpoint metadata that documents a manually read body. Unlike ASP.NET's <c>Accepts</c>, it does not affect routing.</summary>
/// <param name="Type">The body's type; null if the route takes no body.</param>
internal sealed record DescribedBody(Type? Type, string ContentType = "");
