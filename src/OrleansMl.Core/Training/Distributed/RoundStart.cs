namespace OrleansMl.Core.Training.Distributed;

/// <summary>The start of a round. All slots run the same steps from the same weights, each on its own rows.</summary>
/// <param name="Round">The one-based round number.</param>
/// <param name="Step">The steps completed per slot before the round.</param>
/// <param name="Until">The steps completed per slot after the round.</param>
/// <param name="Path">The weights' file, safetensors.</param>
public sealed record RoundStart(int Round, long Step, long Until, string Path);
