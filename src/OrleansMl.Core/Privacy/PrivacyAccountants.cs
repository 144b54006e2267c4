using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Privacy;

/// <summary>Creates privacy accountants from their configured names.</summary>
public static class PrivacyAccountants
{
    /// <summary>Rényi differential privacy: takes a few milliseconds and overestimates by up to about ten percent.</summary>
    public const string Rdp = "rdp";

    /// <summary>Privacy loss distributions: tight, and takes on the order of ten milliseconds.</summary>
    public const string Pld = "pld";

    /// <summary>Creates an accountant with no rounds.</summary>
    /// <exception cref="ArgumentException">The name is unknown.</exception>
    public static IPrivacyAccountant Create(string name) =>
        name switch
        {
            Rdp => RdpAccountant.Empty,
            Pld => PldAccountant.Empty,
            _ => throw new ArgumentException(
                $"Unknown accountant '{name}'; expected {Rdp} or {Pld}.",
                nameof(name)
            ),
        };

    /// <summary>Returns an upper bound on the ε of a job's rounds, for a device that is known to have been in all of them.</summary>
    /// <exception cref="ArgumentException">The name is unknown.</exception>
    public static double GetEpsilon(string name, IReadOnlyList<PrivacyCharge> charges, double delta)
    {
        ArgumentNullException.ThrowIfNull(charges);
        if (charges.Any(static charge => charge.Sensitivity is not null))
        {
            // Without sampling, Gaussian mechanisms compose into one.
            var precision = charges.Sum(static c =>
                (c.Sensitivity * c.Sensitivity ?? c.Rounds) / (c.Noise * c.Noise)
            );
            return Create(name).Add(1 / Math.Sqrt(precision), rate: 1, steps: 1).Epsilon(delta);
        }

        return charges
            .Aggregate(Create(name), static (sum, c) => sum.Add(c.Noise, rate: 1, c.Rounds))
            .Epsilon(delta);
    }

    internal static void Check(double noise, double rate, long steps)
    {
        if (!(noise >= 0))
            throw new ArgumentOutOfRangeException(
                nameof(noise),
                noise,
                "expected a value of at least 0"
            );
        if (!(rate is > 0 and <= 1))
            throw new ArgumentOutOfRangeException(
                nameof(rate),
                rate,
                "expected a value above 0 and at most 1"
            );
        ArgumentOutOfRangeException.ThrowIfNegative(steps);
    }

    internal static void CheckDelta(double delta)
    {
        if (!(delta is > 0 and < 1))
            throw new ArgumentOutOfRangeException(
                nameof(delta),
                delta,
                "expected a value above 0 and below 1"
            );
    }
}
