using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>Stores retention policies and pins. Callers check access.</summary>
public sealed class RetentionSettings(ICatalog catalog, TimeProvider time)
{
    private const int MaxSettings = 10_000;
    private const int MaxKeepLast = 1_000_000;
    private const int MaxKeepDays = 36_500;

    private static readonly string[] Scopes =
    [
        DeletionKinds.Project,
        DeletionKinds.Model,
        DeletionKinds.Dataset,
        DeletionKinds.Flow,
    ];

    /// <summary>Lists the policies and pins of all projects.</summary>
    public async Task<IReadOnlyList<RetentionSetting>> ListAsync(
        CancellationToken cancellationToken
    ) =>
        [
            .. await catalog.ReadAllAsync<RetentionSetting>(
                new(CatalogKinds.Retention, []),
                cancellationToken
            ),
            .. await catalog.ReadAllAsync<RetentionSetting>(
                new(CatalogKinds.Pin, []),
                cancellationToken
            ),
        ];

    /// <summary>Sets the policy of a project, or of a name that need not exist yet.</summary>
    /// <exception cref="InvalidInputException">The scope or the policy is invalid.</exception>
    public Task<RetentionSetting> SetPolicyAsync(
        ResourceRef scope,
        RetentionPolicy policy,
        string by,
        CancellationToken cancellationToken
    )
    {
        Check(scope, policy);
        return PutAsync(CatalogKinds.Retention, scope, policy, by, cancellationToken);
    }

    /// <summary>Removes a policy, if there is one.</summary>
    public Task RemovePolicyAsync(ResourceRef scope, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.Retention, scope.Key(), cancellationToken);

    /// <summary>Removes a pin, if there is one.</summary>
    public Task UnpinAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.Pin, resource.Key(), cancellationToken);

    /// <exception cref="InvalidInputException">The scope or the policy is invalid.</exception>
    internal static void Check(ResourceRef scope, RetentionPolicy policy)
    {
        if (!Scopes.Contains(scope.Kind) || scope.Version() is not null)
            throw new InvalidInputException(
                $"A retention policy applies to a project, or to a whole model, dataset or flow, got {scope}."
            );
        if (policy is { KeepLast: null, KeepDays: null })
            throw new InvalidInputException(
                "A retention policy needs keepLast, keepDays or both, got neither."
            );
        if (policy.KeepLast is < 1 or > MaxKeepLast)
            throw new InvalidInputException(
                $"keepLast: expected 1 to {MaxKeepLast:N0}, got {policy.KeepLast}."
            );
        if (policy.KeepDays is not (null or (> 0 and <= MaxKeepDays)))
            throw new InvalidInputException(
                $"keepDays: expected more than 0 and at most {MaxKeepDays:N0}, got {policy.KeepDays}."
            );
    }

    internal Task PinAsync(ResourceRef resource, string by, CancellationToken cancellationToken) =>
        PutAsync(CatalogKinds.Pin, resource, policy: null, by, cancellationToken);

    /// <summary>Removes the policy and the pin of a purged resource. A policy that was set after the deletion is meant for a successor.</summary>
    internal async Task ForgetAsync(
        ResourceRef resource,
        DateTimeOffset deletedAt,
        CancellationToken cancellationToken
    )
    {
        foreach (var kind in (string[])[CatalogKinds.Retention, CatalogKinds.Pin])
        {
            if (
                (await catalog.ListAllAsync(new(kind, [], resource.Key()), cancellationToken)).Any(
                    row => row.Key == resource.Key() && row.CreatedAt <= deletedAt
                )
            )
                await catalog.RemoveAsync(kind, resource.Key(), cancellationToken);
        }
    }

    private async Task<RetentionSetting> PutAsync(
        string kind,
        ResourceRef resource,
        RetentionPolicy? policy,
        string by,
        CancellationToken cancellationToken
    )
    {
        if ((await catalog.CountAsync(kind, cancellationToken)).Values.Sum() >= MaxSettings)
            throw new ConflictException(
                $"The cluster has {MaxSettings:N0} {(policy is null ? "pins" : "retention policies")}, the maximum allowed. Remove one first."
            );

        var setting = new RetentionSetting
        {
            Resource = resource,
            Policy = policy,
            SetBy = by,
            SetAt = time.GetUtcNow(),
        };
        await catalog.UpsertAsync(
            new(
                kind,
                resource.Key(),
                "",
                setting.SetAt,
                JsonSerializer.Serialize(setting, ContractsJson.Options)
            ),
            cancellationToken
        );
        return setting;
    }
}
