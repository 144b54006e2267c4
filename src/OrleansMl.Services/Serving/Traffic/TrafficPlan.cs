using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>A traffic policy precomputed for the hot path, with references resolved and posteriors computed. Immutable; part of a <see cref="RouteSnapshot"/>.</summary>
public sealed class TrafficPlan
{
    private readonly IReadOnlyList<string> _aliases;
    private readonly IArmChooser? _chooser;

    private TrafficPlan(ModelSnapshot model, TrafficRouting routing)
    {
        var policy = routing.Policy;
        Experiment = routing.Experiment;
        Step = routing.Canary?.Step ?? 0;
        _aliases = policy.Aliases;
        _chooser = Chooser(model, routing);
        CanaryStep = _chooser is null ? null : routing.Canary?.Step;
        if (policy.Shadow is { } shadow && Find(model, shadow.Version) is { } version)
        {
            Shadow = version;
            ShadowShare = shadow.Share;
        }
    }

    public long Experiment { get; }

    /// <summary>The canary's step; 0 without one.</summary>
    public int Step { get; }

    /// <summary>The step of the canary that divides the traffic; null if none does.</summary>
    public int? CanaryStep { get; }

    /// <summary>The shadow version, or null.</summary>
    public int? Shadow { get; }

    /// <summary>The fraction of requests mirrored to the shadow.</summary>
    public double ShadowShare { get; }

    /// <summary>The candidate versions. If empty, the reference decides.</summary>
    public IReadOnlyList<int> Versions => _chooser?.Versions ?? [];

    /// <summary>The arms among which routing keys choose; null if a key has no effect on the version.</summary>
    public IReadOnlyList<TrafficShare>? KeyedArms =>
        _chooser is WeightedSplit { Versions.Count: > 1 } split ? split.Arms : null;

    /// <summary>Creates the plan, or returns null if there is no traffic policy.</summary>
    public static TrafficPlan? Create(ModelSnapshot model, TrafficRouting? routing) =>
        routing is null ? null : new TrafficPlan(model, routing);

    /// <summary>Checks whether the traffic policy applies to this reference.</summary>
    public bool Governs(string reference)
    {
        ArgumentNullException.ThrowIfNull(reference);
        return reference.Length == 0 || _aliases.Contains(reference);
    }

    /// <summary>Chooses a request's version, or returns null to use its reference.</summary>
    public int? Choose(string? key, ITrafficRandom random) => _chooser?.Choose(key, random);

    // An arm that no longer resolves or is not approved is dropped, and its weight goes to the others.
    private static IArmChooser? Chooser(ModelSnapshot model, TrafficRouting routing)
    {
        var policy = routing.Policy;
        if (policy.Split.Count > 0)
        {
            var shares = policy
                .Split.Select(share =>
                    (share.Version, share.Weight, FindShared(model, share.Version))
                )
                .Where(share => share.Item3 is not null && share.Weight > 0)
                .Select(share => (share.Version, share.Weight, share.Item3!.Value))
                .ToList();
            return shares.Count == 0 ? null : new WeightedSplit(shares);
        }
        if (policy.Bandit is { } bandit)
        {
            var arms = bandit
                .Versions.Select(name => FindShared(model, name))
                .OfType<int>()
                .Distinct()
                .Select(version =>
                    (
                        version,
                        ArmPosterior.Of(
                            bandit,
                            policy.Outcome,
                            routing.Outcomes.FirstOrDefault(o => o.Version == version)
                                ?? new OutcomeTally { Version = version }
                        )
                    )
                )
                .ToList();
            return arms.Count == 0 ? null : new ThompsonSampling(arms, bandit.MinShare);
        }
        return
            routing.Canary is { } canary
            && policy.Canary is { } section
            && CanaryRules.ControlsRouting(canary, model.Aliases.GetValueOrDefault(section.Alias))
            && new ServingGate(model).FindMissingApproval(canary) is null
            ? new WeightedSplit([
                ("stable", 1 - canary.Share, canary.Stable),
                ("candidate", canary.Share, canary.Candidate),
            ])
            : null;
    }

    // Split traffic never goes to a latest version with incompatible inputs. A shadow's inputs may differ.
    private static int? FindShared(ModelSnapshot model, string reference)
    {
        var version =
            reference == "latest" && model.Shared is { } shared ? shared : Find(model, reference);
        return version is { } number && new ServingGate(model).MayServe(number) ? number : null;
    }

    private static int? Find(ModelSnapshot model, string reference)
    {
        try
        {
            return VersionReferences.Resolve(model, reference).Version;
        }
        catch (NotFoundException)
        {
            return null;
        }
    }
}
