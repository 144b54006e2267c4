namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>Runs a report's integrated gradients. The result is the attribution of each pixel.</summary>
/// <param name="Analysis">The analysis of an image model.</param>
public sealed record GradientCheckJob(AnalysisJob Analysis) : AcceleratorCheckJob;
