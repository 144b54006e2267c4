using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Models;

/// <summary>Decides a new version's number, its promotion and whether it receives the model's requests. Writes nothing.</summary>
internal sealed class RegistrationPlanner(
    string name,
    ModelState state,
    IProjects projects,
    Func<int, CancellationToken, Task<ModelVersionSnapshot>> readVersion,
    TimeProvider time
)
{
    public async Task<PendingVersion> PlanAsync(
        ModelRegistration registration,
        IReadOnlyList<PromotionRule> rules,
        CancellationToken cancellationToken
    )
    {
        ModelChecks.CheckNext(name, state, registration);

        var id = new ModelVersionId(name, state.ToSnapshot(name).NextVersion());
        var candidate = new ModelVersionSnapshot
        {
            Id = id,
            Onnx = registration.Onnx,
            Weights = registration.Weights,
            Signature = registration.Signature,
            Lineage = registration.Lineage,
            RowClass = registration.RowClass,
            Evaluations = registration.Evaluations,
            CreatedAt = time.GetUtcNow(),
            RegisteredBy = registration.RegisteredBy,
            Pipeline = registration.Pipeline,
            Golden = registration.Golden,
            Judged = registration.Judged,
            Warnings = registration.Warnings,
            Unbatched = registration.Unbatched,
        };
        var takeover = new Takeover(state, registration, candidate, readVersion);
        var isHeld =
            registration is { RowClass: not null, Lineage.Bundle: null } && state.LastVersion > 0;
        var (decision, deferred) = await DecidePromotionAsync(
            id,
            registration,
            isHeld ? [] : rules,
            takeover,
            cancellationToken
        );
        var succession = isHeld
            ? Hold(registration)
            : await takeover.ReviewAsync(
                await DecideSuccessionAsync(registration, decision, cancellationToken),
                cancellationToken
            );
        decision = succession.Promotion;

        string? proposal = null;
        if (decision is { Promoted: true } && !takeover.Gate.MayServe(id.Version, decision.Alias))
        {
            proposal = decision.Reason;
            decision = decision with
            {
                Promoted = false,
                Reason =
                    $"the version is awaiting approval ('oml model approve {id}'). Automatic checks: {decision.Reason}",
            };
        }

        var version = candidate with
        {
            Promotion = decision,
            Notes = [.. registration.Notes, .. succession.Notes],
        };
        return new PendingVersion
        {
            CommandId = registration.CommandId,
            Version = version,
            Held = succession.Held,
            IsOutdated = IsOutdated(registration),
            Follows = succession.Follows,
            Proposal = proposal,
            Initiators = Initiators.Current,
            Deferred = deferred,
            Shared = succession.Fits ? null : state.Shared ?? state.LastVersion,
        };
    }

    /// <summary>Applies the rules that the stored scores decide. Reports and comparisons need a registered version, so a task checks the other rules later.</summary>
    private async Task<(
        PromotionDecision? Decision,
        DeferredPromotion? Deferred
    )> DecidePromotionAsync(
        ModelVersionId id,
        ModelRegistration registration,
        IReadOnlyList<PromotionRule> rules,
        Takeover takeover,
        CancellationToken cancellationToken
    )
    {
        var alias = registration.PromotionAlias;
        var previous = ModelAliases.Find(state.Aliases, alias);
        if (DecideByGuard(registration, previous) is { } guarded)
            return (guarded, null);
        if (registration.PromotionObstacle is { } obstacle)
            return (
                new PromotionDecision
                {
                    Alias = alias,
                    Promoted = false,
                    Previous = previous,
                    Reason = obstacle,
                },
                null
            );

        var paired = registration.ChampionEvaluations is { } rescored
            ? new PairedEvaluations(registration.Evaluations, rescored, [])
            : null;
        var champion =
            rules.Count == 0 ? null : await FindChampionAsync(registration, cancellationToken);
        var needsComparison =
            champion is not null
            && paired is null
            && ComparedEvaluations.AreNeeded(
                registration.Signature,
                registration.Lineage,
                registration.Evaluations,
                champion
            );
        var deferred = rules
            .Where(rule => rule.TestsReports || (needsComparison && rule.TestsChampion))
            .ToList();
        var decision = PromotionPolicy.Decide(
            alias,
            previous,
            [.. rules.Except(deferred)],
            registration.Evaluations,
            champion is null
                ? null
                : new(champion.Id.Version, champion.Evaluations, champion.Warnings)
                {
                    Paired = paired,
                },
            registration.Warnings
        );
        if (decision is { Promoted: false } || rules.Count == 0)
            return (decision, null);

        var scores = await takeover.FindScoresAsync(alias, cancellationToken);
        var needsSameRows = scores?.NeedsSameRows == true;
        if (deferred.Count == 0 && !needsSameRows)
            return (decision, null);
        if (takeover.Gate.FindObjection(alias, scores) is { } objection)
            return (Takeover.Reject(decision, alias, previous, objection), null);

        var task = projects.Qualify(
            projects.OwnerOf(name),
            $"promote-{Derivations.HashOf($"{id}")[..16]}"
        );
        var needed = deferred.Exists(rule => rule.TestsReports)
            ? "report"
            : "comparison with the champion";
        var waiting = string.Join(
            " and ",
            deferred.Select(rule => $"'{rule.Text}'").DefaultIfEmpty("'if: no_regression'")
        );
        return (
            new PromotionDecision
            {
                Alias = alias,
                Promoted = false,
                Previous = previous,
                Reason =
                    $"{waiting} cannot be checked until the version's {needed} is ready. A background task will compute the {needed} and then decide whether to promote the version. To follow the task, run: oml task watch {task}",
            },
            new DeferredPromotion
            {
                Task = task,
                Version = id,
                Alias = alias,
                Rules = [.. registration.PromotionRules],
                Compares = needsSameRows,
                RegisteredAt = time.GetUtcNow(),
                Initiators = Initiators.Current,
            }
        );
    }

    /// <summary>Keeps the served version until the application that trained the new one asks for its promotion.</summary>
    private ModelSuccession Hold(ModelRegistration registration)
    {
        var champion = ModelAliases.Find(state.Aliases, PromotionPolicy.ChampionAlias);
        var served = champion ?? state.LastVersion;
        var decision = new PromotionDecision
        {
            Alias = registration.PromotionAlias,
            Promoted = false,
            Previous = served,
            Reason =
                $"the application decides after training, by a comparison with version {served}",
        };
        return new(
            decision,
            champion is null ? served : null,
            state.ChampionFollows || champion is null,
            []
        )
        {
            Fits = false,
        };
    }

    /// <summary>Decides a guarded promotion, if that is not left to its rules.</summary>
    /// <exception cref="ConflictException">The served version has changed, and the run does not need this one kept.</exception>
    private PromotionDecision? DecideByGuard(ModelRegistration registration, int? previous)
    {
        if (registration.Guard is not { } guard)
            return null;

        var decision = new PromotionDecision
        {
            Alias = registration.PromotionAlias,
            Promoted = true,
            Previous = previous,
            Reason = $"online learning continued from version {previous}",
        };
        if (!IsOutdated(registration))
            return
                guard.MovesChampion
                && previous is not null
                && !state.ChampionFollows
                && !state.Review.IsRequired
                ? decision
                : null;

        var reason = registration.Lineage.Run is null
            ? "the served version has changed since the evaluation of this one began"
            : "the served version changed while the online run trained this one";
        return guard.KeepsVersion
            ? decision with
            {
                Promoted = false,
                Reason = reason,
            }
            : throw new ConflictException($"No version of '{name}' was registered: {reason}.");
    }

    private bool IsOutdated(ModelRegistration registration) =>
        registration.Guard is { } guard
        && guard.Expected != ServedVersions.Of(state.ToSnapshot(name), registration.PromotionAlias);

    private async Task<ModelVersionSnapshot?> FindChampionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var current = ModelAliases.Find(state.Aliases, PromotionPolicy.ChampionAlias)
            ?? FindImplicitChampion(registration);
        return current is { } number && state.ToSnapshot(name).IsServable(number)
            ? await readVersion(number, cancellationToken)
            : null;
    }

    private async Task<ModelSuccession> DecideSuccessionAsync(
        ModelRegistration registration,
        PromotionDecision? decision,
        CancellationToken cancellationToken
    )
    {
        var model = state.ToSnapshot(name);
        Dictionary<int, ModelSignature> signatures = [];
        foreach (
            var number in ModelSuccession.GetAffectedVersions(model, registration.PromotionAlias)
        )
            signatures[number] = (await readVersion(number, cancellationToken)).Signature;

        var served = await FindServedAsync(registration, cancellationToken);
        var isCopy = served is not null && IsSameBundle(served, registration);
        if (isCopy && decision is null)
            decision = DecideReconnection(served!, registration);
        if (served is not null && !isCopy && decision is null)
        {
            decision = DecideDeployment(served, registration);

            // An application's predictors select their version by class, so other inputs break none of them.
            if (decision is not null && served.RowClass is not null)
                signatures[served.Id.Version] = registration.Signature;
        }

        var succession = ModelSuccession.Decide(
            model,
            state.ChampionFollows,
            registration.Signature,
            decision,
            signatures
        );

        // Quantization can lose accuracy, so being the newest version is not enough to get the traffic, unless the same file has it now.
        if ((registration.Lineage.QuantizedFrom is not null && !isCopy) || IsOutdated(registration))
        {
            var held = FindImplicitChampion(registration);
            var promotion = decision is null ? null : succession.Promotion;
            succession = succession with
            {
                Promotion = promotion,
                Held = held,
                Follows = succession.Follows || (held is not null && promotion?.Promoted != true),
            };
        }

        var hasChampion =
            succession.Held is not null || model.Aliases.ContainsKey(PromotionPolicy.ChampionAlias);
        return served is not null && hasChampion && succession is { Promotion: null, Notes: [] }
            ? succession with
            {
                Notes =
                [
                    $"{BundleEntry.NotePrefix}Requests without a version are still served by version {served.Id.Version}. To send them to this one, run: oml model alias {name} {PromotionPolicy.ChampionAlias} {model.NextVersion()}",
                ],
            }
            : succession;
    }

    /// <summary>For the import of a bundle, returns the version that serves the model's requests; otherwise null.</summary>
    private async Task<ModelVersionSnapshot?> FindServedAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var model = state.ToSnapshot(name);
        var number = ModelAliases.Find(state.Aliases, PromotionPolicy.ChampionAlias)
            ?? model.LatestVersion;
        return registration.Lineage.Bundle is not null && number > 0 && model.IsServable(number)
            ? await readVersion(number, cancellationToken)
            : null;
    }

    private static bool IsSameBundle(ModelVersionSnapshot served, ModelRegistration registration) =>
        served.Lineage.Bundle?.Version == registration.Lineage.Bundle?.Version
        && served.Onnx == registration.Onnx;

    /// <summary>Promotes the bundle of an application's class, unless the served version has that class and has learned this cluster's outcomes.</summary>
    private PromotionDecision? DecideDeployment(
        ModelVersionSnapshot served,
        ModelRegistration registration
    ) =>
        registration.RowClass is { } rowClass
        && (
            rowClass != state.RowClasses?.Current
            || served.Lineage.Dataset?.Name != RetrainingNames.Dataset(name)
        )
            ? new PromotionDecision
            {
                Alias = PromotionPolicy.ChampionAlias,
                Promoted = true,
                Previous = served.Id.Version,
                Reason = "it was imported for the application's class",
            }
            : null;

    /// <summary>Promotes a bundle over its own earlier import if it can now look up more features, as the note on that import advised.</summary>
    private PromotionDecision? DecideReconnection(
        ModelVersionSnapshot copy,
        ModelRegistration registration
    )
    {
        // Without a champion, or with one that follows the newest version, the new version is served anyway.
        if (
            state.ChampionFollows
            || ModelAliases.Find(state.Aliases, PromotionPolicy.ChampionAlias) is null
        )
            return null;

        return CountLookups(registration.Signature) > CountLookups(copy.Signature)
            ? new PromotionDecision
            {
                Alias = PromotionPolicy.ChampionAlias,
                Promoted = true,
                Previous = copy.Id.Version,
                Reason =
                    $"the same model as version {copy.Id.Version}, now connected to its feature views",
            }
            : null;

        static int CountLookups(ModelSignature signature) =>
            signature.Inputs.Count(input => input.Feature is not null);
    }

    /// <summary>Returns the version that a quantized or outdated one competes with if there is no champion: the latest, which serves the requests.</summary>
    private int? FindImplicitChampion(ModelRegistration registration) =>
        (registration.Lineage.QuantizedFrom is not null || IsOutdated(registration))
        && ModelAliases.Find(state.Aliases, PromotionPolicy.ChampionAlias) is null
        && state.ToSnapshot(name).LatestVersion is > 0 and var latest
            ? latest
            : null;
}
