using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>An input that counts toward a row's distance from the reference data.</summary>
/// <param name="Signature">The input, with its reference column.</param>
/// <param name="IsCategory">Whether its values are categories.</param>
public sealed record DistanceInput(TensorSignature Signature, bool IsCategory);
