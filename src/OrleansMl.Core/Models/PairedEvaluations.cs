using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Models;

/// <summary>The scores of a candidate and the champion on the same rows; empty if they have no unseen rows in common.</summary>
/// <param name="Notes">Sentences that say which rows those are, and what limits the comparison.</param>
public sealed record PairedEvaluations(
    IReadOnlyList<Evaluation> Candidate,
    IReadOnlyList<Evaluation> Champion,
    IReadOnlyList<string> Notes
);
