using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Datasets;

// Rows and statistics can only be found through a manifest, and this grain is the only source of manifests. It denies those of a private
// dataset to every caller, so a feature that knows nothing about privacy cannot leak them.
internal sealed partial class DatasetGrain
{
    private bool IsPrivate => _state.Current.ActivePolicy() is not null;

    private DatasetProtection Protection => new(Name, derivations, projects);

    public async Task<DatasetManifest?> GetPublicVersionAsync(
        int? version,
        CancellationToken cancellationToken
    ) =>
        await ReadVersionAsync(version, cancellationToken) is { } manifest
            ? _state.Current.Conceal(manifest)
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

        await Protection.RewriteLineageAsync(_state.Current, Manifests, cancellationToken);
        await _catalog.PublishAsync(BuildCatalogChange);
        return projects.HideRuns(_state.Current.Privacy!, ChangeNotes.Grant);
    }

    private async Task ProtectAsync(PrivacyPolicy policy, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        PrivacyPolicies.Check(policy, (await ReadVersionAsync(null, cancellationToken))?.Schema);

        var privacy = await Protection.ApplyAsync(state, policy, cancellationToken);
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

    private void RequirePublic()
    {
        if (IsPrivate)
            throw new AccessRefusedException(
                $"Dataset '{Name}' is private: its rows and statistics are not available to anyone. You can use the dataset only for training with differential privacy; see 'oml dataset privacy {Name}'."
            );
    }

    private NotFoundException NeverPrivate() => new($"Dataset '{Name}' has no privacy budget.");
}
