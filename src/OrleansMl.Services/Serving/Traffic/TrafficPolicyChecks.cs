using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>Validates a traffic section.</summary>
public static class TrafficPolicyChecks
{
    private const int MaxArms = 32;
    private const int MaxAliases = 64;
    private const int MaxSteps = 20;

    /// <summary>Validates the section in isolation.</summary>
    public static IEnumerable<string> Problems(TrafficPolicy? traffic)
    {
        if (traffic is null)
            return [];
        List<string> problems = [.. DeclaredRanges.PolicyProblems(traffic, "traffic")];
        var modes =
            (traffic.Split is { Count: > 0 } ? 1 : 0)
            + (traffic.Canary is null ? 0 : 1)
            + (traffic.Bandit is null ? 0 : 1);
        if (modes > 1)
            problems.Add(
                "traffic: expected at most one of 'split', 'canary' and 'bandit'. They are alternative ways to divide requests among versions."
            );
        if (traffic.Split is null || traffic.Aliases is null)
            problems.Add("traffic: 'split' and 'aliases' can't be null; omit them instead.");
        if (!Enum.IsDefined(traffic.Outcome))
            problems.Add($"traffic.outcome: expected 'binary' or 'number', got {traffic.Outcome}.");
        if (traffic.Aliases?.Count > MaxAliases)
            problems.Add(
                $"traffic.aliases: expected at most {MaxAliases} aliases, got {traffic.Aliases.Count}."
            );
        Split(traffic.Split ?? []);
        if (traffic.Shadow is { } shadow)
            Reference("traffic.shadow.version", shadow.Version);
        if (traffic.Canary is { } canary)
            Canary(canary);
        if (traffic.Bandit is { } bandit)
            Bandit(bandit);
        return problems;

        void Split(IReadOnlyList<TrafficShare> shares)
        {
            if (shares.Count > MaxArms)
                problems.Add(
                    $"traffic.split: expected at most {MaxArms} entries, got {shares.Count}."
                );
            for (var i = 0; i < shares.Count; i++)
            {
                if (shares[i] is not { } share)
                {
                    problems.Add($"traffic.split[{i}]: expected an object, got null.");
                    continue;
                }
                Reference($"traffic.split[{i}].version", share.Version);
            }
            if (shares.Count > 0 && !shares.Any(share => share?.Weight > 0))
                problems.Add("traffic.split: expected at least one weight above 0, got none.");
            if (shares.Select(share => share?.Version).Distinct().Count() != shares.Count)
                problems.Add("traffic.split: a version is listed twice.");
        }

        void Canary(CanaryPolicy canary)
        {
            Reference("traffic.canary.version", canary.Version);
            if (!ResourceName.IsValid(canary.Alias))
                problems.Add($"traffic.canary.alias: '{canary.Alias}' is not a valid alias.");
            var steps = canary.Steps ?? [];
            if (steps.Count is < 1 or > MaxSteps)
                problems.Add(
                    $"traffic.canary.steps: expected 1 to {MaxSteps} steps, got {steps.Count}."
                );
            for (var i = 0; i < steps.Count; i++)
            {
                if (!(steps[i] > (i == 0 ? 0 : steps[i - 1]) && steps[i] <= 1))
                    problems.Add(
                        $"traffic.canary.steps[{i}]: expected a fraction greater than the previous step and at most 1, got {steps[i]}."
                    );
            }
        }

        void Bandit(BanditPolicy bandit)
        {
            var versions = bandit.Versions ?? [];
            if (versions.Count is < 2 or > MaxArms)
                problems.Add(
                    $"traffic.bandit.versions: expected 2 to {MaxArms} versions, got {versions.Count}."
                );
            else if (!(bandit.MinShare >= 0 && bandit.MinShare <= 1.0 / versions.Count))
                problems.Add(
                    $"traffic.bandit.minShare: expected 0 to {1.0 / versions.Count}, got {bandit.MinShare}."
                );
            for (var i = 0; i < versions.Count; i++)
                Reference($"traffic.bandit.versions[{i}]", versions[i]);
            if (versions.Distinct().Count() != versions.Count)
                problems.Add("traffic.bandit.versions: a version is listed twice.");
        }

        void Reference(string key, string? reference)
        {
            if (string.IsNullOrEmpty(reference) || reference.Length > ResourceName.MaxLength)
                problems.Add(
                    $"{key}: expected a version number, an alias or 'latest', got '{reference}'."
                );
        }
    }

    /// <summary>Validates the section against a model: referenced versions must exist, and a canary must differ from its baseline.</summary>
    public static IEnumerable<string> Problems(TrafficPolicy? traffic, ModelSnapshot model)
    {
        ArgumentNullException.ThrowIfNull(model);
        if (traffic is null)
            yield break;
        foreach (var reference in References(traffic))
        {
            if (Missing(model, reference) is { } missing)
                yield return $"traffic: {missing}";
        }
        if (traffic.Canary is not { } canary)
            yield break;
        if (!model.Aliases.TryGetValue(canary.Alias, out var stable))
            yield return $"traffic.canary.alias: model '{model.Name}' has no alias '{canary.Alias}'; first assign the alias to the version that the canary should replace.";
        else if (
            Missing(model, canary.Version) is null
            && VersionReferences.Resolve(model, canary.Version).Version == stable
        )
            yield return $"traffic.canary.version: '{canary.Version}' refers to version {stable}, which already has the alias '{canary.Alias}'. Choose a different version to roll out.";
    }

    /// <summary>Checks that the versions that share traffic all accept the same requests.</summary>
    public static IEnumerable<string> Problems(IReadOnlyList<ModelVersionSnapshot> sharing)
    {
        ArgumentNullException.ThrowIfNull(sharing);
        foreach (var other in sharing.Skip(1))
        {
            var first = sharing[0];
            var differs = first
                .Signature.Inputs.Concat(other.Signature.Inputs)
                .Select(input => input.Name)
                .FirstOrDefault(name => Form(first, name) != Form(other, name));
            if (differs is not null)
                yield return $"traffic: expected versions that take the same inputs. Input '{differs}' is {Form(first, differs)} in version {first.Id.Version}, but {Form(other, differs)} in version {other.Id.Version}.";
            else if (
                (
                    SignatureChanges.FindOtherColumns(first.Signature, other.Signature)
                    ?? SignatureRegistry.FindChange(first.Signature, other.Signature)
                ) is
                { } change
            )
                yield return $"traffic: expected versions that take the same inputs. Unlike version {first.Id.Version}, version {other.Id.Version} {change}.";
            else if (SignatureRegistry.FindChange(other.Signature, first.Signature) is { } lack)
                yield return $"traffic: expected versions that take the same inputs. Unlike version {other.Id.Version}, version {first.Id.Version} {lack}.";
        }
    }

    /// <summary>Returns the versions that share traffic. All references must resolve.</summary>
    public static IEnumerable<int> Sharing(TrafficPolicy traffic, ModelSnapshot model)
    {
        ArgumentNullException.ThrowIfNull(traffic);
        return traffic
            .Split.Where(share => share.Weight > 0)
            .Select(share => share.Version)
            .Concat(traffic.Bandit?.Versions ?? [])
            .Concat(traffic.Canary is { } canary ? [canary.Alias, canary.Version] : [])
            .Select(reference => VersionReferences.Resolve(model, reference).Version)
            .Distinct();
    }

    /// <summary>Returns every version reference in the section: numbers, aliases and <c>latest</c>.</summary>
    public static IEnumerable<string> References(TrafficPolicy traffic)
    {
        ArgumentNullException.ThrowIfNull(traffic);
        return
        [
            .. traffic.Split.Select(share => share.Version),
            .. traffic.Bandit?.Versions ?? [],
            .. traffic.Canary is { } canary ? new[] { canary.Version } : [],
            .. traffic.Shadow is { } shadow ? new[] { shadow.Version } : [],
        ];
    }

    private static string Form(ModelVersionSnapshot version, string name) =>
        SignatureRegistry
            .ForCallers(version.Signature)
            .Inputs.FirstOrDefault(input => input.Name == name)
            is { } input
            ? $"{input.Datatype} [{string.Join(", ", input.Shape)}]{(input.Columns is null ? "" : " with named columns")}"
            : "absent";

    private static string? Missing(ModelSnapshot model, string reference)
    {
        try
        {
            VersionReferences.Resolve(model, reference);
            return null;
        }
        catch (NotFoundException error)
        {
            return error.Message;
        }
    }
}
