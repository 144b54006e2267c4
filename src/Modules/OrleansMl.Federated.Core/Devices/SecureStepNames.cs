namespace OrleansMl.Federated.Core.Devices;

/// <summary>Names in the protocol of secure aggregation.</summary>
public static class SecureStepNames
{
    /// <summary>Steps with a dedicated device message. The masked update is submitted like any other update.</summary>
    public static IReadOnlyList<string> Sent { get; } = ["keys", "shares", "consistency", "unmask"];

    /// <summary>Steps for which devices need the previous step's result.</summary>
    public static IReadOnlyList<string> Answered { get; } =
    ["shares", "update", "consistency", "unmask"];

    /// <summary>Returns the ID of the group whose masks cancel out: the devices of one leaf. All of their keys are bound to this ID.</summary>
    public static string GroupOf(RoundPlan round, long device)
    {
        ArgumentNullException.ThrowIfNull(round);
        return $"{round.Job}/{round.Round}/{device % round.Leaves}";
    }
}
