using System.Text.Json;

namespace OrleansMl.Client.Serving.Events;

/// <summary>The body of a request about a learner's key. Null values are not sent.</summary>
internal sealed record KeyRequest(string Key)
{
    public string? Id { get; init; }

    public JsonElement? Data { get; init; }

    public IReadOnlyList<JsonElement>? Instances { get; init; }

    public bool? Explain { get; init; }
}
