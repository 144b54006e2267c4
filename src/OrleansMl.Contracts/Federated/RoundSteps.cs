namespace OrleansMl.Contracts.Federated;

/// <summary>Stable names of a device's steps in a round, used in <see cref="RoundRecord.Steps"/>. A device that does not reach the next step has dropped out.</summary>
public static class RoundSteps
{
    /// <summary>The device received the task.</summary>
    public const string Task = "task";

    /// <summary>The device requested the weights, or skipped the request because it already had them.</summary>
    public const string Weights = "weights";

    /// <summary>Secure aggregation: the device advertised its keys.</summary>
    public const string Keys = "keys";

    /// <summary>Secure aggregation: the device sent its encrypted secret shares.</summary>
    public const string Shares = "shares";

    /// <summary>The device's update was received in full; it may have been rejected.</summary>
    public const string Sent = "sent";

    /// <summary>The device's update was accepted.</summary>
    public const string Update = "update";

    /// <summary>Secure aggregation in active mode: the device signed the set of devices whose updates were received.</summary>
    public const string Consistency = "consistency";

    /// <summary>Secure aggregation: the device helped to remove the masks. The step ends as soon as enough devices have responded.</summary>
    public const string Unmask = "unmask";

    /// <summary>All steps in order. A round has only the steps that its job requires.</summary>
    public static IReadOnlyList<string> InOrder { get; } =
    [Task, Weights, Keys, Shares, Sent, Update, Consistency, Unmask];
}
