using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>Says whether the cases of a training's rows are stored under a key.</summary>
/// <param name="Since">When that was requested or done.</param>
public sealed record TableOpening(
    DatasetVersionId Source,
    string Key,
    DateTimeOffset Since,
    bool IsStored
)
{
    public bool Concerns(DatasetVersionId source, string? key) => Source == source && Key == key;
}
