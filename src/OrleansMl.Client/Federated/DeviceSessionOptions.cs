using System.ComponentModel;
using System.Text.Json.Serialization;
using OrleansMl.Core.Federated.Secure;
using OrleansMl.Updates.Secure;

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
    /// Whether the store also keeps the last round's weights (a file as large as the model), so that the next round downloads only the
    /// changes. The weights are kept by default.
    /// </summary>
    public bool KeepWeights { get; init; } = true;

    /// <summary>The federated job to take part in, or null to take part in any job that accepts the device.</summary>
    public string? Job { get; init; }

    /// <summary>Labels by which jobs select devices, such as <c>platform</c>: <c>android</c>. A device can have at most 16 labels.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The token that lets a new device register. No token is needed if the device connects over loopback or the server allows open registration.</summary>
    public string? EnrolmentToken { get; init; }

    /// <summary>The attestation with which the device's platform certifies that the app is genuine. Set the attestation if the cluster's operator verifies attestations.</summary>
    public string? Attestation { get; init; }

    /// <summary>
    /// How long one request waits for work (long polling), 0 to 60 s. While a request waits, the device gets a task as soon as a round
    /// opens. With the default of 0, the device holds no connection open, which suits phones, and checks in again at the time that the
    /// server specifies.
    /// </summary>
    [JsonIgnore]
    public TimeSpan LongPollTimeout
    {
        get => Patience;
        init => Patience = value;
    }

    /// <summary>
    /// How long one request waits for work (long polling), 0 to 60 s. While a request waits, the device gets a task as soon as a round
    /// opens. With the default of 0, the device holds no connection open, which suits phones, and checks in again at the time that the
    /// server specifies.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Patience { get; init; }

    /// <summary>
    /// A function that takes the device's number and returns the device's certified key. A certified key is required by jobs with
    /// <c>secure.mode: active</c>, whose secure aggregation does not trust the server to follow the protocol. The key must be certified by
    /// an authority other than the server. The session does not dispose the identity that the function returns. By default, the device has
    /// no certified key, so it does not join jobs with <c>secure.mode: active</c>.
    /// </summary>
    public Func<long, IDeviceIdentity>? Identity { get; init; }
}
