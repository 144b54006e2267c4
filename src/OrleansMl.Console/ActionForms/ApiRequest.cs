namespace OrleansMl.Console.ActionForms;

/// <summary>A request to the HTTP API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Route">The route below <c>/api/v1</c>, such as <c>models/{model}/serving</c>.</param>
/// <param name="Values">The values of the route's parameters, in order.</param>
internal sealed record ApiRequest(string Method, string Route, params string[] Values)
{
    /// <summary>The query parameters. Those without a value are left out.</summary>
    public IReadOnlyList<(string Name, string? Value)> Query { get; init; } = [];

    /// <summary>The body, to be sent as JSON.</summary>
    public object? Json { get; init; }

    /// <summary>The body, if it is a YAML document.</summary>
    public string? Yaml { get; init; }

    /// <summary>Whether the body is that of the browser's request, which is streamed through.</summary>
    public bool ForwardsBody { get; init; }
}
