namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>Runs a model on a sample batch, and describes each of its outputs in order. A batch of at least two rows yields a faster gradient graph.</summary>
/// <param name="model">A forward graph with the inputs of the one being differentiated. Its outputs have no declared types.</param>
public delegate IReadOnlyList<ProbedTensor> GraphProbe(OnnxModel model);
