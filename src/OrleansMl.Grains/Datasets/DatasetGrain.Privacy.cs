using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Datasets;

// Rows and statistics can only be found through a manifest, and this grain is the only source of manifests. It denies those of a private
// dataset to every caller, so a feature that knows nothing about privacy cannot leak them.
internal sealed partial class DatasetGrain
{
    /// <summary>The policy while the dataset is private; otherwise null.</summary>
    private PrivacyPolicy? Policy =>
        _state.Current.Privacy is { IsPrivate: true } privacy ? privacy.Policy : null;

    public async Task<DatasetManifest?> GetPublicVersionAsync(
        int? version,
        CancellationToken cancellationToken
    ) =>
        await ReadVersionAsync(version, cancellationToken) is { } manifest
            ? Conceal(manifest)
            : null;

    public Task<DatasetManifest?> GetAppendParentAsync(CancellationToken cancellationToken) =>
        ReadVersionAsync(null, cancellationToken);

    public Task<DatasetManifest?> GetChargedVersionAsync(
        int version,
        string run,
        CancellationToken cancellationToken
    ) =>
        _state.Current.Privacy?.Charges.Any(paid => paid.Run == run && paid.Version == version)
            is true
            ? ReadVersionAsync(version, cancellationToken)
            : throw new AccessRefusedException(
                $"Run '{run}' cannot read dataset '{Name}', because the dataset is private and no privacy budget was reserved for this run. Submit a new run."
            );

    public async Task ChargeAsync(BudgetCharge charge, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (!HasVersion(charge.Version))
            throw VersionNotFound(charge.Version);

        var privacy = state.Privacy ?? throw NeverPrivate();
        var charged = PrivacyLedger.Charge(Name, privacy, charge with { At = time.GetUtcNow() });
        if (!ReferenceEquals(charged, privacy))
            await _state.CommitAsync(state with { Privacy = charged });
    }

    public async Task<DatasetPrivacy> SetPrivacyAsync(
        PrivacyPolicy? policy,
        CancellationToken cancellationToken
    )
    {
        DatasetChecks.CheckName(Name);
        await CompletePendingAsync(cancellationToken);
        if (policy is null)
            await LiftProtectionAsync(cancellationToken);
        else
            await ProtectAsync(policy, cancellationToken);

        await RewriteLineageAsync(cancellationToken);
        await _catalog.PublishAsync(BuildCatalogChange);
        return projects.HideRuns(_state.Current.Privacy!, ChangeNotes.Grant);
    }

    private async Task ProtectAsync(PrivacyPolicy policy, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        PrivacyPolicies.Check(policy, (await ReadVersionAsync(null, cancellationToken))?.Schema);
        // Silos of release 0.2.0 would serve the rows, and drop the ledger from the state.
        await upgrade.RequireAsync(IClusterUpgrade.Since020, "Private datasets", cancellationToken);
        if (Policy is null)
            await RequireUnusedAsync(cancellationToken);

        // Rounding the count again at every change would trace how the dataset grows.
        policy = policy with
        {
            Rows = policy.Rows ?? state.Privacy?.Policy.Rows,
        };
        if (state.Versions is [.., var newest])
            policy = PrivacyPolicies.WithRows(policy, newest.Splits.GetValueOrDefault("train"));

        var privacy = PrivacyLedger.Apply(Name, state.Privacy, policy);
        await privateDatasets.AddAsync(Name, time.GetUtcNow(), cancellationToken);
        await _state.CommitAsync(state with { Privacy = privacy });
    }

    private async Task LiftProtectionAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        var privacy = state.Privacy ?? throw NeverPrivate();
        await _state.CommitAsync(state with { Privacy = privacy with { IsPrivate = false } });
        await privateDatasets.RemoveAsync(Name, cancellationToken);
    }

    /// <summary>Rejects a dataset whose rows live on elsewhere, such as in a model's golden inputs or a scoring job's output.</summary>
    private async Task RequireUnusedAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Expectations is not null)
            throw new ConflictException(
                $"Dataset '{Name}' cannot be made private while it has expectations (data validation rules), because validation reports would reveal the data. Remove the expectations with 'oml dataset expect {Name} --nothing', and try again."
            );

        HashSet<string> charged = [.. (state.Privacy?.Charges ?? []).Select(c => $"run/{c.Run}")];
        var derived = await derivations
            .ListUsesOfAnyVersionAsync($"data/{Name}", cancellationToken)
            .ToListAsync(cancellationToken);
        charged.UnionWith([
            .. derived.Where(step => charged.Contains(step.By)).Select(step => step.Made),
        ]);

        var user = state
            .Holds.Select(hold => hold.Holder)
            .Concat(derived.Select(step => step.Made))
            .FirstOrDefault(holder => !charged.Contains(holder));
        if (user is not null)
            throw new ConflictException(
                $"Dataset '{Name}' cannot become private, because {projects.DescribeHolder(Name, new() { Holder = user, Version = 0 })} has already used the dataset and could reveal its rows. Import the rows under a new name, and make that dataset private before it is used."
            );
    }

    /// <summary>Removes the hashes and sizes of the imported files from the lineage while the dataset is private, and restores them afterwards.</summary>
    private async Task RewriteLineageAsync(CancellationToken cancellationToken)
    {
        var imports = await derivations
            .ListMadeAsync($"data/{Name}@", "import", cancellationToken)
            .ToListAsync(cancellationToken);
        foreach (
            var step in imports.Where(step =>
                Policy is not null && (step.Text.Length > 0 || step.Sources is not null)
            )
        )
            await derivations.RemoveAsync(step, cancellationToken);

        foreach (var entry in _state.Current.Versions)
        {
            if (await GetPublicVersionAsync(entry.Version, cancellationToken) is { } manifest)
                await derivations.RecordAsync(LineageNodeIds.Describe(manifest), cancellationToken);
        }
    }

    /// <summary>Returns the accounts after a commit. A dataset that became private before its first import gets its row count here.</summary>
    private DatasetPrivacy? WithDeclaredRows(DatasetVersionEntry entry) =>
        _state.Current.Privacy is { } privacy
            ? privacy with
            {
                Policy = PrivacyPolicies.WithRows(
                    privacy.Policy,
                    entry.Splits.GetValueOrDefault("train")
                ),
            }
            : null;

    private DatasetManifest Conceal(DatasetManifest manifest) =>
        Policy is { } policy ? PrivacyPolicies.ToPublicView(manifest, policy) : manifest;

    private DatasetSummary Conceal(DatasetSummary summary) =>
        Policy is { } policy
            ? new DatasetSummary
            {
                Name = summary.Name,
                LatestVersion = summary.LatestVersion,
                Versions = summary.Versions,
                Rows = policy.Rows ?? 0,
                Bytes = 0,
                Columns = summary.Columns,
                CreatedAt = summary.CreatedAt,
                UpdatedAt = summary.UpdatedAt,
                IsPrivate = true,
            }
            : summary;

    private void RequirePublic()
    {
        if (Policy is not null)
            throw new AccessRefusedException(
                $"Dataset '{Name}' is private: its rows and statistics are not available to anyone. You can use the dataset only for training with differential privacy; see 'oml dataset privacy {Name}'."
            );
    }

    private NotFoundException NeverPrivate() => new($"Dataset '{Name}' has no privacy budget.");
}
