using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking;

namespace OrleansMl.Gateway.Experiments;

/// <summary>The runs that a query selected.</summary>
/// <param name="Table">The runs as the API returns them.</param>
/// <param name="Runs">The stored runs, in the same order.</param>
/// <param name="Search">The search, limited to the experiments that the caller may read.</param>
internal sealed record RunSelection(
    ExperimentRunTable Table,
    IReadOnlyList<TrackedRun> Runs,
    RunQuery Search
);
