using System.ComponentModel;
using System.Text.Json.Serialization;
using OrleansMl.Core.Federated.Secure;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>How a device takes part in federated training.</summary>
public sealed record DeviceSessionOptions
{
    /// <summary>Persists the device's secret and strategy state across app restarts. Default: in memory, so each start is a new device.</summary>
    public IDeviceStore Store { get; init; } = new MemoryDeviceStore();

    /// <summary>
    /// Whether the store also keeps the last round's weights (a file as large as the model), so that the next round downloads only the
    /// changes. Default: true.
    /// </summary>
    public bool KeepWeights { get; init; } = true;

    /// <summary>The job to take part in; null: any matching job.</summary>
    public string? Job { get; init; }

    /// <summary>Labels by which jobs select devices, such as <c>platform</c>: <c>android</c>. A device can have at most 16 labels.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The token that lets a new device register. It is not needed if the server is on loopback or allows open registration.</summary>
    public string? EnrolmentToken { get; init; }

    /// <summary>The platform's attestation of the app, if the operator verifies it.</summary>
    public string? Attestation { get; init; }

    /// <summary>
    /// How long one request waits for work (long polling), 0 to 60 s. While a request waits, the device gets a task as soon as a round opens. Default 0: the
    /// device checks in again at the time the server specifies, which suits phones.
    /// </summary>
    [JsonIgnore]
    public TimeSpan LongPollTimeout
    {
        get => Patience;
        init => Patience = value;
    }

    /// <summary>
    /// How long one request waits for work (long polling), 0 to 60 s. While a request waits, the device gets a task as soon as a round opens. Default 0: the
    /// device checks in again at the time the server specifies, which suits phones.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Patience { get; init; }

    /// <summary>
    /// Returns the device's certified key, given the device number from its registration. Required by jobs whose secure aggregation does
    /// not trust the server to follow the protocol (<c>secure.mode: active</c>). The key must be certified by an authority other than the server. The
    /// app keeps ownership of the returned identity. Default: null, so the device does not join jobs in active mode.
    /// </summary>
    public Func<long, IDeviceIdentity>? Identity { get; init; }
}
