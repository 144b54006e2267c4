namespace OrleansMl.Core.Flows;

/// <summary>A step that is ready to run.</summary>
/// <param name="Name">The step's name in the run, such as <c>score[2]</c>.</param>
/// <param name="Values">The values that the step may reference.</param>
/// <param name="Tries">The step's failures during earlier attempts of the run.</param>
public sealed record DueStep(string Name, PlannedStep Step, StepValues Values, int Tries);
