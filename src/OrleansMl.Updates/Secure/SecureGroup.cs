using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Updates.Secure;

/// <summary>The parameters that the server and one group's devices (a leaf of a round) share before the first step.</summary>
public sealed record SecureGroup
{
    /// <summary>The job and round, to which all keys and signatures are bound. Must be identical on both sides and unique per round.</summary>
    public required string Name { get; init; }

    /// <summary>The number of invited devices. The first step closes early once all have joined.</summary>
    public required int Size { get; init; }

    /// <summary>Whether the server is not trusted to follow the protocol: signed keys, all pairs, and signatures over the survivors.</summary>
    public bool Active { get; init; }

    /// <summary>Bytes of a device's proof in the active mode (<see cref="IDeviceProofs.ProofBytes"/>); the default is <see cref="CertifiedProofs"/>'s.</summary>
    public int ProofBytes { get; init; } = 160;

    /// <summary>The fraction of devices with keys whose updates must arrive for the round to succeed, in (0, 1].</summary>
    public double Threshold { get; init; } = 0.67;

    /// <summary>The maximum fraction of colluding devices; see <see cref="NeighbourLimits.Curious"/>.</summary>
    public double Adversaries { get; init; } = 0.05;

    /// <summary>The maximum fraction of dropouts; see <see cref="NeighbourLimits.Curious"/>.</summary>
    public double Dropouts { get; init; } = 0.33;

    /// <summary>How long a step waits for missing devices.</summary>
    public TimeSpan StepTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The protocol steps, in order.</summary>
    public IReadOnlyList<SecureStep> Steps =>
        [
            .. Enum.GetValues<SecureStep>()
                .Where(step => Active || step is not SecureStep.Consistency),
        ];

    /// <summary>The minimum group size that hides individual updates.</summary>
    public const int Least = 3;

    /// <summary>Creates a leaf's group from the job's spec. Devices build the same group from their plan.</summary>
    /// <param name="spec">The job's secure aggregation settings.</param>
    /// <param name="name">See <see cref="Name"/>.</param>
    /// <param name="size">See <see cref="Size"/>.</param>
    public static SecureGroup Of(SecureSpec spec, string name, int size)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return new()
        {
            Name = name,
            Size = size,
            Active = spec.Mode is SecureMode.Active,
            Threshold = spec.Threshold,
            Adversaries = spec.Adversaries,
            Dropouts = spec.Dropouts,
            StepTime = spec.StepTime,
        };
    }

    /// <summary>Computes the degree and threshold for the given number of devices with keys.</summary>
    public NeighbourLimits Limits(int clients) =>
        Active
            ? NeighbourLimits.Active(clients)
            : NeighbourLimits.Curious(clients, Adversaries, Dropouts);

    /// <summary>Returns the minimum number of updates for the given number of devices with keys.</summary>
    public int Survivors(int clients) =>
        Math.Max(Math.Min(Least, clients), clients - (int)((1 - Threshold + 1e-12) * clients));

    /// <summary>The hash of the name.</summary>
    internal byte[] Context() => SHA256.HashData(Encoding.UTF8.GetBytes(Name));
}
