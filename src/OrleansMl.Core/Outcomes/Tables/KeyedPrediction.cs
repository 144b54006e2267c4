using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>The stored prediction that stands for one case of a key.</summary>
/// <param name="Prediction">With its key as it was looked up, and without its inputs.</param>
/// <param name="AwaitsReport">Whether a report by the key would give it an outcome, or replace its default.</param>
/// <param name="AwaitsCycle">Whether it has an outcome that no cycle has collected.</param>
public sealed record KeyedPrediction(
    LoggedPrediction Prediction,
    bool AwaitsReport,
    bool AwaitsCycle
)
{
    public (string Id, long Row) Identity => (Prediction.Id, Prediction.Row);
}
