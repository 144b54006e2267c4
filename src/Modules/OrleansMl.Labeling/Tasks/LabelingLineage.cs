using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Labeling.Documents;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Records a labeling's version and its functions' versions in the lineage, when it is first applied.</summary>
internal static class LabelingLineage
{
    private const string Operation = "definition";

    public static async Task RecordAsync(
        Derivations derivations,
        ResolvedLabeling resolved,
        CancellationToken cancellationToken
    )
    {
        var labeling = resolved.Labeling;
        var whole = Describe(labeling, LineageNodeIds.OfLabeling(resolved.Id), "") with
        {
            Inputs =
            [
                .. labeling
                    .Functions.Select(function => LineageNodeIds.OfFunction(function.Id))
                    .Distinct(),
            ],
        };
        if (await derivations.FindAsync(whole.Hash, cancellationToken) is not null)
            return;

        // The labeling is recorded last, so that a crash in between is repaired by the next attempt.
        foreach (var function in labeling.Functions)
        {
            var step = Describe(labeling, LineageNodeIds.OfFunction(function.Id), function.Text);
            if (await derivations.FindAsync(step.Hash, cancellationToken) is null)
                await derivations.RecordAsync(step, cancellationToken);
        }
        await derivations.RecordAsync(whole, cancellationToken);
    }

    private static Derivation Describe(LabelingSnapshot labeling, string node, string text) =>
        new()
        {
            Made = node,
            Operation = Operation,
            Hash = Derivations.HashOf(Operation, node),
            Text = text,
            By = labeling.SavedBy,
            At = labeling.SavedAt,
        };
}
