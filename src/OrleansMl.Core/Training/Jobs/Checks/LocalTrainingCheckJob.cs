namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>Trains an image classifier as a simulated device does. The result is the update of its weights.</summary>
/// <param name="PackagePath">The result of a <see cref="PackageJob"/>.</param>
public sealed record LocalTrainingCheckJob(string PackagePath) : AcceleratorCheckJob;
