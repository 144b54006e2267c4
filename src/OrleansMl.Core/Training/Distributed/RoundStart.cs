namespace OrleansMl.Core.Training.Distributed;

/// <summary>What a round begins with: everybody takes the same steps from the same weights, on rows of their own.</summary>
/// <param name="Round">Its number, from 1.</param>
/// <param name="Step">Steps that each has done before.</param>
/// <param name="Until">Steps that each has done at its end.</param>
/// <param name="Path">The weights' file, safetensors.</param>
public sealed record RoundStart(int Round, long Step, long Until, string Path);
