using System.Text.Json;

namespace OrleansMl.Contracts.Flows;

/// <summary>A request to run a flow manually.</summary>
public sealed record FlowRunRequest
{
    /// <summary>Values that override the document's values.</summary>
    public IReadOnlyDictionary<string, string>? Values { get; init; }

    /// <summary>The triggering event, with its <c>id</c>, <c>key</c>, <c>type</c> and <c>data</c>.</summary>
    public JsonElement? Event { get; init; }

    /// <summary>The step to rerun, together with the steps that depend on it. The other steps reuse the earlier run's results.</summary>
    public string? From { get; init; }

    /// <summary>The earlier run; null for the latest.</summary>
    public string? Of { get; init; }
}
