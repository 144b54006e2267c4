using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Flows;

/// <summary>The ask to run a flow. It declares no keys: the flow's grain alone makes one.</summary>
public sealed record FlowRunDocument : IUsesResources
{
    /// <summary>The kind of such work.</summary>
    public const string Kind = "flow";

    /// <summary>How long a run is kept after its end.</summary>
    public static TimeSpan KeptFor { get; } = TimeSpan.FromDays(30);

    /// <summary>The flow.</summary>
    public required string Flow { get; init; }

    /// <summary>Its revision.</summary>
    public required long Revision { get; init; }

    /// <summary>Its document as it was then.</summary>
    public required string Text { get; init; }

    /// <summary>What it runs for.</summary>
    public required string Cause { get; init; }

    /// <summary>When it was due.</summary>
    public required DateTimeOffset Due { get; init; }

    /// <summary>How somebody asked for it; null: it runs by itself.</summary>
    public FlowRunRequest? Ask { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        // Steps are checked as they start, once the values in their documents are known.
        Ask?.Of
            is { } earlierRun
            ? [ResourceUse.Read(ResourceKind.Task, earlierRun)]
            : [];
}
