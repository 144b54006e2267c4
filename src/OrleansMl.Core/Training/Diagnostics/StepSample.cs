namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The measurements of one optimizer step.</summary>
/// <param name="Step">The step, from 1.</param>
/// <param name="Loss">The mean training loss since the previous sample.</param>
/// <param name="Layers">The layers whose weights were trained in this step, from input to output.</param>
public sealed record StepSample(long Step, double Loss, IReadOnlyList<LayerSample> Layers);
