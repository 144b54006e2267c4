using OrleansMl.Contracts.Federated;

namespace OrleansMl.Devices.Graphs;

/// <summary>The reason why a device cannot train. The message may quote a value, so only the app gets it.</summary>
internal sealed record Decline(string Message, string Reason, string? Column = null)
{
    public static Decline NoExamples { get; } =
        new("The device has no examples.", DeviceDecline.NoExamples);

    public DeviceDecline ForCluster() => new() { Reason = Reason, Column = Column };
}
