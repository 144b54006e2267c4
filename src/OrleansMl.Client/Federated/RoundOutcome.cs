namespace OrleansMl.Client.Federated;

/// <summary>The outcome of one check-in, in which a device asks the cluster for work.</summary>
public sealed record RoundOutcome
{
    /// <summary>
    /// A <see cref="Refusal"/> code, which means that the device left the round to keep its update private. A device leaves when secure
    /// aggregation or local differential privacy cannot protect the update. <see cref="Reason"/> explains why the update could not be
    /// protected.
    /// </summary>
    public const string Unsafe = "unsafe";

    /// <summary>The job that gave the device work, or null if there was no work.</summary>
    public string? Job { get; init; }

    /// <summary>The round that accepted the device's update, or null if no update was accepted.</summary>
    public int? Round { get; init; }

    /// <summary>
    /// In a job with several models, the index of the model that best fits the device's examples. Model N is registered as
    /// <c>NAME-cluster-N</c>. The index is null if the job has only one model, or if the update was not accepted.
    /// </summary>
    public int? Model { get; init; }

    /// <summary>
    /// The code that says why the update was rejected, such as <c>round_closed</c>. The code is null if the update was accepted or the device received no task. The rejection codes are listed in docs/reference/device-protocol.md.
    /// </summary>
    public string? Refusal { get; init; }

    /// <summary>A human-readable explanation of the rejection, or of why there was no work.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the job that the app named has ended or the device was forgotten, so that the app can stop scheduling work. Only <c>OrleansMl.Devices.Device</c> sets this property.</summary>
    public bool Ended { get; init; }

    /// <summary>Whether the device was forgotten. It has erased its state, and stays out until the app enrols it again.</summary>
    public bool Forgotten { get; init; }

    /// <summary>The number of examples that the accepted update leaves out, because they do not fit the model.</summary>
    public int Skipped { get; init; }

    /// <summary>The first skipped example's error, and the optional columns that no example has.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>How long the server asks the device to wait before the next check-in.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>
    /// Whether the server accepted the update and stored it durably. With secure aggregation, an accepted update is used only if enough
    /// devices stay until the end of the round.
    /// </summary>
    public bool Accepted => Round is not null;
}
