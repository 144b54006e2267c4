namespace OrleansMl.Core.ModelImport;

/// <summary>A prompt that a text can begin with.</summary>
/// <param name="Ids">The tokens by which it is recognized; empty if every text has it.</param>
/// <param name="Length">The number of positions that it occupies, including the start token.</param>
internal sealed record PromptTokens(IReadOnlyList<int> Ids, int Length);
