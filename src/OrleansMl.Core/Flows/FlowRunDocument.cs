using System.Text.Json.Serialization;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Flows;

/// <summary>A request to run a flow. It declares no keys, since only the flow's grain creates one.</summary>
public sealed record FlowRunDocument : IUsesResources
{
    /// <summary>The task kind.</summary>
    public const string Kind = "flow";

    /// <summary>The <see cref="Cause"/> of a run that someone started.</summary>
    public const string ManualCause = "by hand";

    private const string DatasetCause = "data/";

    /// <summary>How long a run is kept after its end.</summary>
    public static TimeSpan KeptFor { get; } = TimeSpan.FromDays(30);

    public required string Flow { get; init; }

    /// <summary>The flow's revision.</summary>
    public required long Revision { get; init; }

    /// <summary>The flow's document at that revision.</summary>
    public required string Text { get; init; }

    /// <summary>The run's trigger.</summary>
    public required string Cause { get; init; }

    /// <summary>When it was due.</summary>
    public required DateTimeOffset Due { get; init; }

    /// <summary>The manual run request, or null for an automatic run.</summary>
    public FlowRunRequest? Ask { get; init; }

    /// <summary>In a backfill, the time whose data the run reads, unless a dataset version is its trigger; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? AsOf { get; init; }

    /// <summary>Returns the dataset version that triggered the run, such as <c>parcels@3</c>; null for any other trigger.</summary>
    public string? GetDatasetVersion() =>
        Cause.StartsWith(DatasetCause, StringComparison.Ordinal)
            ? Cause[DatasetCause.Length..]
            : null;

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        // Steps are checked as they start, once the values in their documents are known.
        Ask?.SourceRunId
            is { } earlierRun
            ? [ResourceUse.Read(ResourceKind.Task, earlierRun)]
            : [];
}
