namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>An ensemble member's plan and its weight in the average.</summary>
public sealed record MemberPlan(double Weight, TrainingPlan Plan);
