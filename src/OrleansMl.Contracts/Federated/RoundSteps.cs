namespace OrleansMl.Contracts.Federated;

/// <summary>
/// The stable names of the steps that a device goes through in a round, as used in <see cref="RoundRecord.Steps"/>. A device that reaches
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

    /// <summary>The server received the device's complete update, whether or not it then accepted the update.</summary>
    public const string Sent = "sent";

    /// <summary>The device's update was accepted.</summary>
    public const string Update = "update";

    /// <summary>
    /// The device signed the list of devices whose updates the server received. The consistency step occurs only in secure aggregation with
    /// the <see cref="SecureMode.Active"/> threat model.
    /// </summary>
    public const string Consistency = "consistency";

    /// <summary>
    /// The device helped the server to remove the masks of secure aggregation. The unmasking step ends as soon as enough devices have
    /// responded.
    /// </summary>
    public const string Unmask = "unmask";

    /// <summary>All steps in order. A round has only the steps that its job requires.</summary>
    public static IReadOnlyList<string> InOrder { get; } =
    [Task, Weights, Keys, Shares, Sent, Update, Consistency, Unmask];
}
