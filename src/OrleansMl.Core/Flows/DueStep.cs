namespace OrleansMl.Core.Flows;

/// <summary>A step whose turn has come.</summary>
/// <param name="Name">Its name in the run: <c>score[2]</c>.</param>
/// <param name="Step">What is to be done.</param>
/// <param name="Values">What it may name.</param>
/// <param name="Tries">Tries that failed in earlier attempts at the run.</param>
public sealed record DueStep(string Name, PlannedStep Step, StepValues Values, int Tries);
