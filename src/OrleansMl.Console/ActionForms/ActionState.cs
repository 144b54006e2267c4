using OrleansMl.Contracts.Operations;

namespace OrleansMl.Console.ActionForms;

/// <summary>What an action's page shows.</summary>
/// <param name="Input">The form and its values.</param>
public sealed record ActionState(ActionInput Input)
{
    /// <summary>The prepared action; null if the form is incomplete or invalid.</summary>
    public ActionPlan? Plan { get; init; }

    /// <summary>The dry run to confirm; null if none was requested.</summary>
    public ActionReview? Review { get; init; }

    /// <summary>Why the values or the action were rejected; null if they were not.</summary>
    public ApiError? Error { get; init; }

    /// <summary>Whether the viewer pressed a button and expects an outcome, which then gets the focus.</summary>
    public bool IsSubmitted { get; init; }
}
