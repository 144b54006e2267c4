using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Updates;

/// <summary>A round's individual updates, for robust aggregation. Small ones are held in memory, larger ones as open files.</summary>
internal sealed class RoundUpdates : IUpdateWindows, IDisposable
{
    private readonly RoundForm _form;
    private readonly List<(HeldUpdate Update, double Factor)> _updates = [];

    private RoundUpdates(RoundForm form) => _form = form;

    public int Count => _updates.Count;

    public long Elements => _form.Layout.Elements;

    /// <summary>Opens a round's accepted updates, ordered by device number.</summary>
    public static async Task<RoundUpdates> OpenAsync(
        RoundForm form,
        IUpdateLedger ledger,
        RoundFiles files,
        CancellationToken cancellationToken
    )
    {
        var plan = form.Plan;
        var rows = new List<UpdateEntry>();
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
            await foreach (
                var row in ledger.ReadAsync(
                    plan.Job,
                    plan.Round,
                    leaf,
                    withData: true,
                    cancellationToken
                )
            )
                rows.Add(row);
        var updates = new RoundUpdates(form);
        try
        {
            foreach (var row in rows.OrderBy(static r => (r.Device, r.BaseRound)))
                updates._updates.Add(
                    (await files.OpenAsync(form, row, cancellationToken), FactorOf(form, row))
                );
            return updates;
        }
        catch
        {
            updates.Dispose();
            throw;
        }
    }

    public void Read(int update, long offset, Span<float> into)
    {
        var (held, factor) = _updates[update];
        held.File.Read(0, offset, into);
        if (factor == 1)
            return;
        for (var i = 0; i < into.Length; i++)
            into[i] = (float)(into[i] * factor);
    }

    public void Dispose()
    {
        foreach (var (update, _) in _updates)
            update.Dispose();
    }

    /// <summary>Returns the clipping factor applied on arrival. Robust rules weight updates equally, so the strategy's weight is divided out.</summary>
    private static double FactorOf(RoundForm form, UpdateEntry row)
    {
        var weight = form.Weigh(row.Facts, row.BaseRound).Coefficient;
        return row.Facts.Coefficient == weight ? 1 : row.Facts.Coefficient / weight;
    }
}
