namespace OrleansMl.Services.Federated.Aggregation;

/// <summary>What a round's end gave.</summary>
/// <param name="Base">The file with the next weights: arrays, order and metadata are the old one's, so that equal weights have an equal hash. With SCAFFOLD it has <c>control/NAME</c> beside them.</param>
/// <param name="State">The file with what the strategy keeps; null when it keeps nothing.</param>
/// <param name="UpdateNorm">The Euclidean length of the change of the weights.</param>
public sealed record CombinedWeights(string Base, string? State, double UpdateNorm);
