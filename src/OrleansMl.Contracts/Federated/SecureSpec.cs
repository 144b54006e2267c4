using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>Secure aggregation: the server learns only the sums of updates.</summary>
[GenerateSerializer, Immutable]
[Key("Whether updates are masked.", Name = "enabled")]
[Alias("oml.SecureSpec")]
public sealed record SecureSpec
{
    /// <summary>The threat model.</summary>
    [Id(0)]
    [Key("The threat model: a server that follows the protocol, or a malicious one.")]
    public SecureMode Mode { get; init; }

    /// <summary>
    /// The minimum fraction of a round's starting devices that must send an update, above 0.5 and at most 1. If too few devices send an
    /// update, the round fails and no update is revealed.
    /// </summary>
    [Id(1)]
    [Key(
        "Of the devices that start a round, the minimum fraction that must deliver an update. If fewer deliver one, the round fails and no update is revealed."
    )]
    [Range(0.5, 1, Above = true)]
    public double Threshold { get; init; } = 0.67;

    /// <summary>
    /// The width in bits of the integers in which masked updates are summed, 32 or 64. Sums are computed modulo 2³² or 2⁶⁴, depending on
    /// the width.
    /// </summary>
    [Id(2)]
    [Key("The ring size in bits, 32 or 64. Sums are computed modulo 2 to this power.")]
    [Range(32, 64)]
    public int RingBits { get; init; } = 32;

    /// <summary>The number of quantization levels per value.</summary>
    [Id(3)]
    [Key("The number of quantization levels per value.")]
    [Range(4, 1 << 24)]
    public int Levels { get; init; } = 65_536;

    /// <summary>The clipping limit for the absolute value of each element of an update.</summary>
    [Id(4)]
    [Key("The clipping limit for the absolute value of each element of an update.")]
    [Range(0, 1_000_000, Above = true)]
    public double ValueRange { get; init; } = 1;

    /// <summary>The maximum duration of a protocol step.</summary>
    [Id(5)]
    [Key("The maximum duration of a protocol step.", Name = "step_seconds")]
    [Range(1, 2_592_000)]
    public TimeSpan StepTime { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The fraction of devices that may collude. The colluding fraction determines the number of neighbours with which each device
    /// exchanges secret shares.
    /// </summary>
    [Id(6)]
    [Key(
        "The fraction of devices that may collude. This fraction determines each device's number of neighbours."
    )]
    [Range(0, 0.5, Below = true)]
    public double Adversaries { get; init; } = 0.05;

    /// <summary>The fraction of devices that may drop out during a round.</summary>
    [Id(7)]
    [Key("The fraction of devices that may drop out.")]
    [Range(0, 1, Below = true)]
    public double Dropouts { get; init; } = 0.33;
}
