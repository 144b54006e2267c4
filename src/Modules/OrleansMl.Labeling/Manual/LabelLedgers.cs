using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Services.Operations;

namespace OrleansMl.Labeling.Manual;

/// <summary>This silo's replicas of manual labels. Each use first replays what any silo has logged since, so it sees every acknowledged label.</summary>
internal sealed class LabelLedgers(ILabelLog log) : IManualLabels, IDatabaseCache
{
    private const int MaxCached = 16;

    private readonly RecentItems<Replica> _replicas = new(MaxCached);

    /// <summary>Runs a function on the current labels, off the thread pool. The function must not keep the ledger.</summary>
    public Task<T> UseAsync<T>(
        string labeling,
        Func<LabelLedger, T> use,
        CancellationToken cancellationToken
    )
    {
        var replica = _replicas.Get(labeling, _ => true, () => new Replica());
        return replica.Turns.RunAsync(
            async () =>
            {
                var (revision, deletedAt) = await log.GetHeadAsync(labeling, cancellationToken);
                var isCurrent =
                    replica.Ledger.Revision >= deletedAt && replica.Ledger.Revision <= revision;
                var ledger = isCurrent ? replica.Ledger : new LabelLedger();
                var entries =
                    ledger.Revision == revision
                        ? []
                        : await log.ReadAsync(
                            labeling,
                            ledger.Revision,
                            revision,
                            cancellationToken
                        );

                return await DedicatedThread.RunAsync(
                    () =>
                    {
                        foreach (var edit in entries.SelectMany(LabelEdits.Decode))
                            ledger.Apply(edit);
                        ledger.Revision = revision;
                        replica.Ledger = ledger;
                        return use(ledger);
                    },
                    cancellationToken
                );
            },
            cancellationToken
        );
    }

    public async Task<long> GetRevisionAsync(
        string labeling,
        CancellationToken cancellationToken
    ) => (await log.GetHeadAsync(labeling, cancellationToken)).Revision;

    public Task<ManualLabelSet> ReadAsync(string labeling, CancellationToken cancellationToken) =>
        UseAsync(
            labeling,
            ledger =>
            {
                var labels = new Dictionary<RowId, string>(ledger.Rows.Count);
                var ties = 0;
                foreach (var (row, marks) in ledger.Rows)
                {
                    if (LabelMark.Resolve(marks) is { } label)
                        labels[row] = label;
                    else if (LabelMark.IsDisputed(marks))
                        ties++;
                }
                return new ManualLabelSet(ledger.Revision, labels) { Ties = ties };
            },
            cancellationToken
        );

    public Task DeleteAsync(string labeling, CancellationToken cancellationToken) =>
        log.DeleteAsync(labeling, cancellationToken);

    /// <inheritdoc/>
    public void DropCached() => _replicas.Clear();

    private sealed class Replica
    {
        public Turns Turns { get; } = new();

        public LabelLedger Ledger { get; set; } = new();
    }
}
