using System.Reflection;
using Google.Protobuf.Reflection;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>A route, gRPC method or grain method, with the requests that were generated for it.</summary>
/// <param name="Name">The HTTP method and the route, or the grain's interface and method.</param>
/// <param name="IsRead">Whether it is meant to change nothing.</param>
internal sealed record Endpoint(
    string Name,
    Protocol Protocol,
    bool IsRead,
    IReadOnlyList<Request> Templates
)
{
    public MethodInfo? GrainMethod { get; init; }

    /// <summary>The request's message type, for gRPC.</summary>
    public MessageDescriptor? Message { get; init; }

    public string Verb => Name.Split(' ')[0];
}
