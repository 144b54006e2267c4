namespace OrleansMl.Core.Serving.Traffic;

/// <summary>A stage of an experiment, over which requests are aggregated.</summary>
/// <param name="Step">The canary's step; 0 without one.</param>
public readonly record struct TrafficStage(string Model, long Experiment, int Step);
