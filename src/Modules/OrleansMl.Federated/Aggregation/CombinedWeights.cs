namespace OrleansMl.Federated.Aggregation;

/// <summary>The result of aggregating a round.</summary>
/// <param name="Base">
/// The new weights file. It keeps the old file's tensors, order and metadata, so equal weights have equal hashes. With SCAFFOLD it also
/// contains <c>control/NAME</c>.
/// </param>
/// <param name="State">The strategy's state file, or null if it is stateless.</param>
/// <param name="UpdateNorm">The L2 norm of the weight change.</param>
public sealed record CombinedWeights(string Base, string? State, double UpdateNorm);
