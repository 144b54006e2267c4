using OrleansMl.Contracts;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Datasets;

/// <summary>Decides whether a dataset can become private, and removes what its lineage would reveal.</summary>
internal sealed class DatasetProtection(string name, Derivations derivations, IProjects projects)
{
    /// <summary>The lineage steps that are changed at once. They share commits, so that thousands of versions fit in one grain call.</summary>
    private const int ConcurrentSteps = 64;

    /// <summary>Returns the privacy ledger under a new policy.</summary>
    public async Task<DatasetPrivacy> ApplyAsync(
        DatasetState state,
        PrivacyPolicy policy,
        CancellationToken cancellationToken
    )
    {
        if (state.ActivePolicy() is null)
            await RequireUnusedAsync(state, cancellationToken);

        // Rounding the count again at every change would trace how the dataset grows.
        policy = policy with { Rows = policy.Rows ?? state.Privacy?.Policy.Rows };
        if (state.Versions is [.., var newest])
            policy = PrivacyPolicies.WithRows(policy, newest.Splits.GetValueOrDefault("train"));

        return PrivacyLedger.Apply(name, state.Privacy, policy);
    }

    /// <summary>Removes the hashes and sizes of the imported files from the lineage while the dataset is private, and restores them afterwards.</summary>
    public async Task RewriteLineageAsync(
        DatasetState state,
        ManifestStore manifests,
        CancellationToken cancellationToken
    )
    {
        await HideImportsAsync(state, cancellationToken);
        foreach (var batch in state.Versions.Chunk(ConcurrentSteps))
        {
            List<Derivation> steps = [];
            foreach (var entry in batch)
            {
                if (await manifests.ReadAsync(entry.Version, cancellationToken) is { } manifest)
                    steps.Add(LineageNodeIds.Describe(state.Conceal(manifest)));
            }
            await Task.WhenAll(
                steps.Select(step => derivations.RecordAsync(step, cancellationToken))
            );
        }
    }

    /// <summary>Removes the lineage steps that describe imported files, if the dataset is private.</summary>
    private async Task HideImportsAsync(DatasetState state, CancellationToken cancellationToken)
    {
        var imports = await derivations
            .ListDerivationsAsync($"data/{name}@", "import", cancellationToken)
            .ToListAsync(cancellationToken);
        var revealing = imports.Where(step =>
            state.ActivePolicy() is not null && (step.Text.Length > 0 || step.Sources is not null)
        );
        foreach (var batch in revealing.Chunk(ConcurrentSteps))
            await Task.WhenAll(
                batch.Select(step => derivations.RemoveAsync(step, cancellationToken))
            );
    }

    /// <summary>Rejects a dataset whose rows live on elsewhere, such as in a model's golden inputs or a scoring job's output.</summary>
    private async Task RequireUnusedAsync(DatasetState state, CancellationToken cancellationToken)
    {
        if (state.Expectations is not null)
            throw new ConflictException(
                $"Dataset '{name}' cannot be made private while it has expectations (data validation rules), because validation reports would reveal the data. Remove the expectations with 'oml dataset expect {name} --nothing', and try again."
            );

        HashSet<string> charged = [.. (state.Privacy?.Charges ?? []).Select(c => $"run/{c.Run}")];
        var derived = await derivations
            .ListUsesOfAnyVersionAsync($"data/{name}", cancellationToken)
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
                $"Dataset '{name}' cannot become private, because {projects.DescribeHolder(name, new() { Holder = user, Version = 0 })} has already used the dataset and could reveal its rows. Import the rows under a new name, and make that dataset private before it is used."
            );
    }
}
