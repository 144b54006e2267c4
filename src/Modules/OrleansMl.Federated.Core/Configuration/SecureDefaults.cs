using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Rounds.SecondOrder;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Decides whether a job masks its updates, and fits the settings that its definition omits.</summary>
public static class SecureDefaults
{
    /// <summary>The setting that turns secure aggregation off, quoted for messages.</summary>
    public const string Off = "'secure: { enabled: false }'";

    /// <summary>The most levels that the SDKs accept.</summary>
    internal const int MaxLevels = 1 << 30;

    /// <summary>Devices then have more than half of a round to arrive and train.</summary>
    private const int StepsPerDeadline = 10;

    /// <summary>A weight's change is the learning rate times the sum of its gradients, which stays far below this unless training diverges.</summary>
    private const double MaxGradientSum = 2_048;

    private static readonly string[] RingKeys =
    [
        "secure.ring_bits",
        "secure.levels",
        "secure.value_range",
    ];

    /// <summary>Completes the spec of a job whose definition has no <c>secure</c> section. Call it once the strategy is chosen.</summary>
    /// <param name="known">The spec of the job being changed, which keeps its setting; null for a new job.</param>
    /// <param name="isSimulated">Whether a simulation submits the job.</param>
    /// <exception cref="Contracts.InvalidInputException">The job cannot run under masks, and names nothing that would turn them off.</exception>
    public static FederatedSpec Apply(
        FederatedDocument document,
        FederatedSpec spec,
        FederatedSpec? known,
        bool isSimulated
    )
    {
        if (document.NamesSecure)
            return spec;

        // The label keeps real devices out of a job that is unmasked only because it is simulated.
        if (known is null ? isSimulated : SimulatedDevices.AreRequiredBy(known.Cohort))
            return spec with { Cohort = SimulatedDevices.Require(spec.Cohort) };

        if (known is null ? FindObstacle(spec) is not null : known.Secure is null)
            return spec;

        var masked = Fit(spec with { Secure = known?.Secure ?? new() }, static _ => false);
        document.Reject(TrustRules.Find(masked));
        return masked;
    }

    /// <summary>Says what the cluster can read in the uploads of a job with real devices. Returns null if they are masked.</summary>
    public static string? DescribeExposure(FederatedSpec spec)
    {
        if (spec.Secure is not null || SimulatedDevices.AreRequiredBy(spec.Cohort))
            return null;

        var cause = FindObstacle(spec) is { } key
            ? $"Secure aggregation is off, because the job's {key} cannot work under masks."
            : "Secure aggregation is off.";
        return spec.Privacy is { Type: PrivacyKind.Local }
            ? $"{cause} The cluster, and a backend that relays devices, can read each device's upload, which only its own noise protects."
            : $"{cause} The cluster, and a backend that relays devices, can read each device's upload. It can reveal that device's examples, and for a device with one row, the row itself.";
    }

    /// <summary>Derives the timeout and the quantization of a masked job from its other settings.</summary>
    internal static FederatedSpec Fit(FederatedSpec spec, Func<string, bool> hasKey)
    {
        if (spec.Secure is not { } secure)
            return spec;

        if (!hasKey("secure.step_seconds"))
            secure = secure with
            {
                StepTime = TimeSpan.FromSeconds(
                    Math.Max(1, spec.Cohort.Deadline.TotalSeconds / StepsPerDeadline)
                ),
            };
        if (spec.Strategy.Type == Newton.Type)
            return NewtonRules.Apply(spec with { Secure = secure });

        // The three keys depend on each other, so a definition that sets one of them gets constants for the others.
        if (!RingKeys.Any(hasKey))
            secure = FitRing(spec, secure);
        if (!hasKey("secure.ring_bits") && TrustRules.FindOverflow(spec, secure) is not null)
            secure = secure with { RingBits = 64 };
        return spec with { Secure = secure };
    }

    private static SecureSpec FitRing(FederatedSpec spec, SecureSpec secure)
    {
        // No value of a clipped update exceeds its norm, and the noise is far larger than a level.
        if (spec.Privacy is { } privacy)
            return secure with { ValueRange = privacy.Clip };

        secure = secure with
        {
            RingBits = 64,
            Levels = MaxLevels,
            ValueRange = Math.Clamp(
                MaxGradientSum * spec.Work.LearningRate,
                1,
                FixedPointScale.UsualValue
            ),
        };
        while (
            secure.Levels > new SecureSpec().Levels
            && TrustRules.FindOverflow(spec, secure) is not null
        )
            secure = secure with { Levels = secure.Levels / 2 };
        return secure;
    }

    /// <summary>
    /// Returns the key of a setting that needs each device's update, or null. Clustered models can be masked on request, but a model that
    /// one device chose then still shows that device's update, and the others learn more slowly.
    /// </summary>
    private static string? FindObstacle(FederatedSpec spec) =>
        TrustRules.FindUnmaskable(spec).Select(problem => problem.Key).FirstOrDefault()
        ?? (spec.Model.Clusters > 1 ? "model.clusters" : null);
}
