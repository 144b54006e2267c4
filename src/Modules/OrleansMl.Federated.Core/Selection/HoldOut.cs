using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>How a job's eligible devices divide into those that train and those that evaluate.</summary>
public sealed record HoldOut(DeviceGroup Group, long HeldOut, long Others)
{
    /// <summary>Fewer people say less about unseen ones than the held-out examples of the whole fleet do.</summary>
    public const int MinDevices = 10;

    /// <summary>Fewer devices than the default quorum are a consortium or a test, and no sample of other people.</summary>
    public const int MinFleet = Quorums.MinReduced;

    /// <summary>Returns the devices that a job would hold out, or null if its settings rule that out.</summary>
    public static DeviceGroup? GroupOf(FederatedSpec spec) =>
        spec
            is {
                Evaluation: { OnDevices: true, HeldOut: > 0 and var fraction },
                Stop.Rounds: > 0,
                // Poisson sampling has a rate for the whole fleet, and only a device that trains has personal weights.
                Cohort.Selection: not CohortSelection.Poisson,
                Model.Personal.Count: 0
            }
            ? DeviceGroup.HeldOutOf(spec.Model.RegisterAs, fraction)
            : null;

    /// <summary>Checks whether both groups are large enough for their rounds.</summary>
    public bool Fits(FederatedSpec spec)
    {
        var cohort = spec.Cohort;
        var places = Math.Ceiling(cohort.Size * cohort.Overprovision);

        // The privacy noise is calibrated for the whole cohort.
        return HeldOut >= Math.Max(MinDevices, spec.Privacy is null ? 0 : places)
            && Others >= places + (cohort.SitOutRounds * SitOuts.PerRound(spec));
    }

    /// <summary>Checks whether an evaluation needs over a third of the held-out devices. After a wave of uninstalls, it would wait for days.</summary>
    public bool IsScarce(FederatedSpec spec) => 3L * Shrink(spec).Quorum > HeldOut;

    /// <summary>Returns the cohort of an evaluation, for which only a fraction of the arriving devices is eligible.</summary>
    public CohortSpec Shrink(FederatedSpec spec)
    {
        var cohort = spec.Cohort;
        if (spec.Privacy is not null)
            return cohort;

        var share = (double)HeldOut / (HeldOut + Others);
        var quorum = Math.Min(
            cohort.Quorum,
            Math.Max(Quorums.MinReduced, (int)(share * cohort.Quorum))
        );
        var size = Math.Clamp((long)(HeldOut / cohort.Overprovision), quorum, cohort.Size);
        return cohort with { Size = (int)size, Quorum = quorum };
    }
}
