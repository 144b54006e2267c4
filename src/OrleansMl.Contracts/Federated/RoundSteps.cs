namespace OrleansMl.Contracts.Federated;

/// <summary>
/// The steps that a device goes through in a round. These names are stable, and appear in <see cref="RoundRecord.Steps"/>. A device that reaches
/// one step but not the next has dropped out of the round.
/// </summary>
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

    /// <summary>The server received the device's complete update. Rejected updates also reach this step.</summary>
    public const string Sent = "sent";

    /// <summary>The device's update was accepted.</summary>
    public const string Update = "update";

    /// <summary>
    /// The server listed the devices that had delivered an update, and the device signed that list. The consistency step occurs only in secure aggregation with
    /// the <see cref="SecureMode.Active"/> threat model.
    /// </summary>
    public const string Consistency = "consistency";

    /// <summary>
    /// The device helped the server to remove the masks of secure aggregation. The unmasking step ends as soon as enough devices have
    /// responded.
    /// </summary>
    public const string Unmask = "unmask";

    /// <summary>All possible steps of a federated round, in order. Steps that a job does not need are skipped.</summary>
    public static IReadOnlyList<string> InOrder { get; } =
    [Task, Weights, Keys, Shares, Sent, Update, Consistency, Unmask];
}
