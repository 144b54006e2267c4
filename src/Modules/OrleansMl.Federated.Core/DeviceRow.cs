using System.ComponentModel;

namespace OrleansMl.Federated.Core;

[Description("A device's registry record.")]
public sealed record DeviceRow
{
    [Description("The device number, starting at 1.")]
    public required long Number { get; init; }

    public required int LabelSet { get; init; }

    public DeviceStatus Status { get; init; }

    [Description(
        "The status that a forgotten device gets if it rejoins; null for other devices, and once its hash has expired."
    )]
    public DeviceStatus? KeptStatus { get; init; }

    [Description("The number of updates rejected for their content.")]
    public int Refusals { get; init; }

    [Description("The UTC date of the last request.")]
    public DateOnly Seen { get; init; }

    [Description("The UTC date of the last participation in a round, or null if none.")]
    public DateOnly? LastRound { get; init; }

    [Description("The number of rounds participated in.")]
    public int Rounds { get; init; }

    [Description("From 0 to 1, by the rejected updates of the last 30 days.")]
    public double Reputation { get; init; } = 1;

    [Description(
        "The privacy budget spent across all jobs, as ρ of zero-concentrated differential privacy."
    )]
    public double PrivacyRho { get; init; }

    [Description("Bytes of weights downloaded across all jobs.")]
    public long BytesDown { get; init; }

    [Description("Bytes of updates that the device sent, including rejected ones.")]
    public long BytesUp { get; init; }
}
