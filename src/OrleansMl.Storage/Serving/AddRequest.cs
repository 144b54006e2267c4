using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving;

/// <summary>One call of <see cref="IQualityStore.AddAsync"/>.</summary>
/// <param name="IsUpgrading">Whether silos of the previous release may run, which cannot read blocks.</param>
internal sealed record AddRequest(
    string Model,
    int WindowSeconds,
    IReadOnlyList<LoggedPrediction> Predictions,
    bool IsUpgrading
);
