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
    /// At least this fraction of the devices that start a round must send an update.
    /// The fraction must be above 0.5 and at most 1. If too few devices send an
    /// update, the round fails and no update is revealed.
    /// </summary>
    [Id(1)]
    [Key(
        "At least this fraction of the devices that start a round must deliver an update. Otherwise, the round fails and no update is revealed."
    )]
    [Range(0.5, 1, Above = true)]
    public double Threshold { get; init; } = 0.67;

    /// <summary>
    /// The integer width used to sum masked updates: 32 or 64 bits. Sums are computed modulo 2³² or 2⁶⁴, depending on
    /// the width.
    /// </summary>
    [Id(2)]
    [Key(
        "The integer width used to sum masked updates: 32 or 64 bits. Sums are computed modulo 2^32 or 2^64, respectively.",
        Unset = "64; with 'privacy', 'levels' or 'value_range', 32 if the sum fits"
    )]
    [Range(32, 64)]
    public int RingBits { get; init; } = 32;

    /// <summary>The number of quantization levels per value.</summary>
    [Id(3)]
    [Key(
        "Each element of an update is quantized to this many levels.",
        Unset = "up to 2^30; 65,536 with 'privacy', 'ring_bits' or 'value_range'"
    )]
    [Range(4, 1 << 24)]
    public int Levels { get; init; } = 65_536;

    /// <summary>Each element of an update is clipped to plus or minus this value.</summary>
    [Id(4)]
    [Key(
        "Each element of an update is clipped to plus or minus this value.",
        Unset = "2,048 times the learning rate, within 1 to 1,024, or privacy.clip; 1 with 'ring_bits' or 'levels'"
    )]
    [Range(0, 1_000_000, Above = true)]
    public double ValueRange { get; init; } = 1;

    /// <summary>The maximum duration of a protocol step.</summary>
    [Id(5)]
    [Key(
        "The time limit for each step of the secure aggregation protocol.",
        Name = "step_seconds",
        Unset = "a tenth of cohort.deadline_seconds"
    )]
    [Range(1, 2_592_000)]
    public TimeSpan StepTime { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The fraction of colluding devices that the protocol must tolerate. It determines how many peers receive each device's secret shares.
    /// </summary>
    [Id(6)]
    [Key(
        "The fraction of colluding devices that the protocol must tolerate. It determines how many peers receive each device's secret shares."
    )]
    [Range(0, 0.5, Below = true)]
    public double Adversaries { get; init; } = 0.05;

    /// <summary>The fraction of devices that may drop out during a round.</summary>
    [Id(7)]
    [Key("The fraction of devices that may drop out.")]
    [Range(0, 1, Below = true)]
    public double Dropouts { get; init; } = 0.33;
}
