using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Manual;

/// <summary>Opens labelings for manual labeling. Every operation starts here, so this is where access to the dataset is checked.</summary>
internal sealed class LabelingWorkspaces(
    Labelings labelings,
    LabelingRowReader reader,
    LabelLedgers ledgers,
    AccessPolicy policy
) : IDatabaseCache
{
    private const int MaxCached = 8;

    private readonly RecentItems<Cached> _cached = new(MaxCached);

    /// <summary>Returns the workspace of the newest labeling and dataset versions.</summary>
    /// <param name="call">The labeling and the caller.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the indexing, which other callers share.</param>
    /// <exception cref="AccessRefusedException">The caller may not read the dataset.</exception>
    public async Task<LabelingWorkspace> OpenAsync(
        LabelingCall call,
        CancellationToken cancellationToken
    )
    {
        var (name, _, caller) = call;
        var resolved = await labelings.ResolveAsync(name, cancellationToken);
        var dataset = resolved.Dataset.Id.Name;
        if (
            caller is not null
            && policy.Denial(caller, Permission.Read, ResourceKind.Dataset, dataset, false)
                is { } denial
        )
            throw new AccessRefusedException(denial);

        // Version numbers alone would confuse a deleted labeling or dataset with its successor of the same name.
        var identity = JsonSerializer.Serialize(
            new object[]
            {
                resolved.Labeling,
                resolved.Dataset.ErasedAt ?? resolved.Dataset.CreatedAt,
                resolved.GetInputs(),
            },
            ContractsJson.Options
        );
        var cached = _cached.Get(
            name,
            item => item.Identity == identity && !item.Workspace.IsFaulted,
            () => new Cached(identity, Task.Run(() => BuildAsync(resolved), CancellationToken.None))
        );
        return await cached.Workspace.WaitAsync(cancellationToken);
    }

    /// <summary>Returns the current labels of a workspace's rows.</summary>
    public Task<EntryLabels> ReadLabelsAsync(
        LabelingWorkspace workspace,
        CancellationToken cancellationToken
    ) =>
        ledgers.UseAsync(
            workspace.Labeling.Name,
            ledger => new EntryLabels(workspace.Index, workspace.Labeling.Classes, ledger),
            cancellationToken
        );

    /// <inheritdoc/>
    public void DropCached() => _cached.Clear();

    private async Task<LabelingWorkspace> BuildAsync(ResolvedLabeling resolved)
    {
        var rows = await reader.ReadAsync(resolved, withIds: true, CancellationToken.None);
        return await DedicatedThread.RunAsync(
            () => new LabelingWorkspace(resolved, new RowIndex(rows.Ids!, rows.Known, rows.Splits)),
            CancellationToken.None
        );
    }

    private sealed record Cached(string Identity, Task<LabelingWorkspace> Workspace);
}
