using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Flows;

/// <summary>A request to run a flow manually.</summary>
public sealed record FlowRunRequest
{
    /// <summary>Values that override the flow's parameters.</summary>
    [JsonPropertyName("values")]
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }

    /// <summary>The event to use as the run's trigger. Pass a JSON object with the fields <c>id</c>, <c>key</c>, <c>type</c> and <c>data</c>.</summary>
    public JsonElement? Event { get; init; }

    /// <summary>
    /// The name of the step to rerun. The steps that depend on it are also rerun. All other steps reuse their results from an earlier
    /// run.
    /// </summary>
    public string? From { get; init; }

    /// <summary>
    /// The ID of an earlier run. If you rerun only some steps, that run supplies the results of the other steps. If null, the flow's
    /// latest run is used.
    /// </summary>
    [JsonPropertyName("of")]
    public string? SourceRunId { get; init; }
}
