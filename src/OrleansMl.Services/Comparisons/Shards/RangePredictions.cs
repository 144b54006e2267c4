using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>Each version's predictions for a range of rows.</summary>
/// <param name="Rows">The rows that are compared. All indexes count from the start of the range.</param>
internal sealed record RangePredictions(int[] Rows, IReadOnlyList<SidePredictions> Sides)
    : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => [];
}
