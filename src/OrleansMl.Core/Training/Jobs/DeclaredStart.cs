namespace OrleansMl.Core.Training.Jobs;

/// <summary>The first model of a job that starts from its features. It predicts the base rate. A job that grows a version takes only its inputs.</summary>
/// <param name="Plan">The model's plan, as <see cref="Architectures.PlanFile"/> writes it.</param>
/// <param name="Biases">The biases of the output layer, whose weights are 0.</param>
public sealed record DeclaredStart(string Plan, IReadOnlyList<float> Biases);
