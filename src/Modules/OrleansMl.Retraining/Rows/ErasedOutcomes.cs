using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Rows;

/// <summary>Keeps erased people out of new rows. An erasure that is under way may have passed the datasets, and not the stored predictions.</summary>
internal sealed class ErasedOutcomes(Suppressions? suppressions = null)
{
    public async Task<IReadOnlyList<OutcomeRow>> DropAsync(
        string model,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken stop
    ) =>
        suppressions is not null && await suppressions.FindAsync(model, stop) is { } erased
            ? await DedicatedThread.RunAsync(
                () =>
                    outcomes
                        .Where(row =>
                            !JsonEraser.Concerns(erased, JsonElement.Parse(row.Prediction.Inputs!))
                        )
                        .ToList(),
                stop
            )
            : outcomes;
}
