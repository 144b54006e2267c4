using OrleansMl.Contracts.Effects;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Effects;

/// <summary>A <see cref="ChangeEffect"/> before the caller's access to its dependent is checked.</summary>
internal sealed record Effect(Dependent Dependent, string Outcome, string Message)
{
    public static Effect Follows(Dependent dependent, string message) =>
        new(dependent, ChangeOutcomes.Follows, message);

    public static Effect Stays(Dependent dependent, string message) =>
        new(dependent, ChangeOutcomes.Stays, message);

    public static Effect AtRisk(Dependent dependent, string message) =>
        new(dependent, ChangeOutcomes.AtRisk, message);
}
