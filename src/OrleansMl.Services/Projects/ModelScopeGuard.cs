using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Keeps a key that is limited to some models from changing a dataset, feature view or labeling that feeds any other model. Topics need no
/// check, because only keys for all models can access them.
/// </summary>
public sealed class ModelScopeGuard(Derivations derivations, IProjects projects)
{
    private const string Model = "model/";

    /// <summary>Throws if the caller is limited to some models and one of the written resources feeds another model.</summary>
    /// <param name="caller">The caller; null for a call from a silo.</param>
    /// <param name="uses">The resources. They are not enumerated for a caller with access to all models.</param>
    /// <exception cref="AccessRefusedException">The change would affect a model outside the caller's scope.</exception>
    public async Task RequireAsync(
        AccessGrant? caller,
        IEnumerable<ResourceUse> uses,
        CancellationToken cancellationToken
    )
    {
        if (caller is null || caller.Models.All)
            return;

        foreach (var use in uses)
        {
            if (await DenialAsync(caller, use, cancellationToken) is { } denial)
                throw new AccessRefusedException(denial);
        }
    }

    /// <summary>Returns why a caller may not perform an operation on the resource that it addresses, or null if it may.</summary>
    public Task<string?> DenialAsync(
        AccessGrant caller,
        AccessRule rule,
        string name,
        CancellationToken cancellationToken
    )
    {
        var isChange =
            rule.Target is AccessTarget.Resource
            && (rule.Any & (Permission.Read | Permission.Predict)) == Permission.None;
        return isChange
            ? DenialAsync(caller, ResourceUse.Change(rule.Kind, name), cancellationToken)
            : Task.FromResult<string?>(null);
    }

    private async Task<string?> DenialAsync(
        AccessGrant caller,
        ResourceUse use,
        CancellationToken cancellationToken
    )
    {
        if (caller.Models.All || !use.IsWrite || NodeTypeOf(use.Kind) is null)
            return null;
        if (await FindModelOutsideAsync(use, caller.Models, cancellationToken) is not { } model)
            return null;

        var subject =
            projects.OwnerOf(model) == projects.OwnerOf(use.Name)
                ? $"model '{model}'"
                : "a model of another project";
        return $"'{caller.Name}' is limited to the models {caller.Models}. The caller cannot change {use}, because {subject} depends on it. Save your data under another name, or ask an administrator for an API key with access to that model.";
    }

    /// <summary>Follows the lineage of all versions downstream, through feature views and derived datasets.</summary>
    private async Task<string?> FindModelOutsideAsync(
        ResourceUse changed,
        ModelPatterns scope,
        CancellationToken cancellationToken
    )
    {
        var start = $"{NodeTypeOf(changed.Kind)}/{changed.Name}";
        HashSet<string> seen = [start];
        Queue<string> pending = new([start]);
        while (pending.TryDequeue(out var resource))
        {
            await foreach (
                var step in derivations.ListUsesOfAnyVersionAsync(resource, cancellationToken)
            )
            {
                if (!PassesOn(resource, step))
                    continue;

                // A scoring job's model is an input of its step, not the product.
                IEnumerable<string> affected =
                    step.Operation == "scoring" ? [step.Made, .. step.Inputs] : [step.Made];
                var outside = affected
                    .Where(IsModel)
                    .Select(node => WithoutVersion(node)[Model.Length..])
                    .FirstOrDefault(model => !scope.Permit(model));
                if (outside is not null)
                    return outside;

                if (
                    step.Made.Contains('@', StringComparison.Ordinal)
                    && seen.Add(WithoutVersion(step.Made))
                )
                    pending.Enqueue(WithoutVersion(step.Made));
            }
        }
        return null;
    }

    // The caller may change a model in its scope anyway. Only federated versions inherit that model's feature views.
    private static bool PassesOn(string resource, Derivation step) =>
        !IsModel(resource) || step.Operation == "rounds";

    private static string? NodeTypeOf(ResourceKind kind) =>
        kind switch
        {
            ResourceKind.Dataset => "data",
            ResourceKind.FeatureView => "feature",
            ResourceKind.Labeling => "labeling",
            _ => null,
        };

    private static bool IsModel(string node) => node.StartsWith(Model, StringComparison.Ordinal);

    private static string WithoutVersion(string node) => node.Split('@')[0];
}
