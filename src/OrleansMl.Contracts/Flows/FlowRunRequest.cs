using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Flows;

/// <summary>A request to run a flow manually.</summary>
public sealed record FlowRunRequest
{
    /// <summary>Values that override the flow's parameters.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string>? Parameters
    {
        get => Values;
        init => Values = value;
    }

    /// <summary>Values that override the flow's parameters.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyDictionary<string, string>? Values { get; init; }

    /// <summary>The triggering event, with its <c>id</c>, <c>key</c>, <c>type</c> and <c>data</c>.</summary>
    public JsonElement? Event { get; init; }

    /// <summary>The step to rerun, together with the steps that depend on it. The other steps reuse the earlier run's results.</summary>
    public string? From { get; init; }

    /// <summary>The earlier run; null for the latest.</summary>
    [JsonIgnore]
    public string? SourceRunId
    {
        get => Of;
        init => Of = value;
    }

    /// <summary>The earlier run; null for the latest.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Of { get; init; }
}
