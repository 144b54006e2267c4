using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>Options for a device that takes part in federated training.</summary>
public sealed record DeviceSessionOptions
{
    /// <summary>
    /// The store that keeps the device's secret and the training algorithm's state across app restarts. The default store is in memory, so
    /// the app registers as a new device each time it starts.
    /// </summary>
    public IDeviceStore Store { get; init; } = new MemoryDeviceStore();

    /// <summary>
    /// Whether the device saves each round's weights, so that it only has to download the changes in the next round. The saved file is as
    /// large as the model. The default is true.
    /// </summary>
    public bool KeepWeights { get; init; } = true;

    /// <summary>The federated job to take part in, or null to take part in any job that accepts the device.</summary>
    public string? Job { get; init; }

    /// <summary>
    /// Labels that describe the device, such as <c>platform: android</c>. Jobs use these labels to select devices. A device can have at
    /// most 16 labels.
    /// </summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The token that lets a new device register. No token is needed if the device connects over loopback or the server allows open registration.</summary>
    public string? EnrolmentToken { get; init; }

    /// <summary>
    /// Proof from the device's platform that the app is genuine. Set this property if the cluster is configured to check such proof.
    /// </summary>
    public string? Attestation { get; init; }

    /// <summary>
    /// How long one request waits for work (long polling), 0 to 60 s. While a request waits, the device gets a task as soon as a round
    /// opens. With the default of 0, the device holds no connection open, which suits phones. Instead, the server tells the device when to
    /// check in again.
    /// </summary>
    public TimeSpan LongPollTimeout { get; init; }

    /// <summary>
    /// A function that takes the device's number and returns the device's certified key. Jobs with <c>secure.mode: active</c> require such
    /// a key, because that mode does not trust the server to follow the protocol. The key must be certified by an authority other than the
    /// server. The session does not dispose the returned object. By default, the device has no certified key, so it does
    /// not join jobs with <c>secure.mode: active</c>.
    /// </summary>
    public Func<long, IDeviceIdentity>? Identity { get; init; }

    /// <summary>Whether the training delegate runs the job's ONNX training graph.</summary>
    internal bool RunsGraphs { get; init; }

    /// <summary>Where a finished update is kept until it has been delivered, or null if an interrupted round is abandoned.</summary>
    internal RoundJournal? Journal { get; init; }

    /// <summary>Whether the app enrols a forgotten device on purpose.</summary>
    internal bool Rejoins { get; init; }

    /// <summary>Further capabilities that the training delegate has.</summary>
    internal IReadOnlyList<string> Capabilities { get; init; } = [];
}
