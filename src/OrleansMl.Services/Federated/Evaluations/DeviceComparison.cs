using OrleansMl.Contracts.Federated;

namespace OrleansMl.Services.Federated.Evaluations;

/// <summary>What an evaluation on devices compares with.</summary>
/// <param name="Weights">The compared version's weights, or null if devices score only the job's model.</param>
internal sealed record DeviceComparison(RoundComparison Comparison, DeviceFile? Weights);
