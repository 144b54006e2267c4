namespace OrleansMl.Core.Training.Jobs;

/// <summary>The result of a <see cref="PackageJob"/>.</summary>
/// <param name="PackagePath">The JSON file that describes the other files.</param>
public sealed record PackageOutcome(string PackagePath) : WorkerOutcome;
