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

    /// <summary>The event to use as the run's trigger, as a JSON object with the fields <c>id</c>, <c>key</c>, <c>type</c> and <c>data</c>.</summary>
    public JsonElement? Event { get; init; }

    /// <summary>
    /// The name of the step to rerun, together with the steps that depend on it. All remaining steps reuse their results from an earlier
    /// run.
    /// </summary>
    public string? From { get; init; }

    /// <summary>The ID of the earlier run whose results are reused when only some steps are rerun. If null, the flow's latest run is used.</summary>
    [JsonIgnore]
    public string? SourceRunId
    {
        get => Of;
        init => Of = value;
    }

    /// <summary>The ID of the earlier run whose results are reused when only some steps are rerun. If null, the flow's latest run is used.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Of { get; init; }
}
