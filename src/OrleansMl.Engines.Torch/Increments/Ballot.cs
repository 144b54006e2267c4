namespace OrleansMl.Engines.Torch.Increments;

/// <summary>The values that batches can vote for.</summary>
/// <param name="Choices">The values.</param>
/// <param name="Prior">The value without votes.</param>
/// <param name="PriorWeight">The number of votes that it counts as.</param>
/// <param name="Memory">The weight that earlier votes keep after one period.</param>
internal sealed record Ballot(double[] Choices, double Prior, double PriorWeight, double Memory);
