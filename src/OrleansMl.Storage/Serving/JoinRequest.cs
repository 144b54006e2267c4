using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving;

/// <summary>One call of <see cref="IQualityStore.JoinAsync"/>.</summary>
internal sealed record JoinRequest(JoinContext Context, IReadOnlyList<GroundTruthOutcome> Outcomes);
