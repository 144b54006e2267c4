using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving;

/// <summary>One call of <see cref="IQualityStore.JoinAsync"/>.</summary>
/// <param name="IsUpgrading">Whether silos of the previous release may run.</param>
internal sealed record JoinRequest(
    JoinContext Context,
    IReadOnlyList<GroundTruthOutcome> Outcomes,
    bool IsUpgrading
);
