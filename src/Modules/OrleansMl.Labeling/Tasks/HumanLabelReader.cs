using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Combines the column of known labels with the manual labels, which take precedence.</summary>
public sealed class HumanLabelReader(LabelingRowReader reader, IManualLabels store)
{
    /// <summary>Reads the label of each row.</summary>
    public async Task<HumanLabels> ReadAsync(
        ResolvedLabeling resolved,
        CancellationToken cancellationToken
    )
    {
        var manual = await store.ReadAsync(resolved.Labeling.Name, cancellationToken);
        var rows = await reader.ReadAsync(
            resolved,
            withIds: manual.Labels.Count > 0,
            cancellationToken
        );

        var notes = Merge(resolved, rows, manual);
        if (manual.Ties > 0)
            notes.Add(
                $"Rows on which annotators are evenly split: {manual.Ties:N0}. The manual labels of these rows were not used. Resolve the ties in the review queue."
            );

        return new HumanLabels(rows.Known, rows.Splits, manual.Revision, notes);
    }

    private static List<string> Merge(
        ResolvedLabeling resolved,
        LabelingRows rows,
        ManualLabelSet manual
    )
    {
        if (rows.Ids is not { } ids)
            return [];

        var classes = new LabelClasses(resolved.Labeling.Classes);
        HashSet<RowId> used = [];
        var matched = 0;
        var replaced = 0;
        for (var row = 0; row < ids.Length; row++)
        {
            if (
                !manual.Labels.TryGetValue(ids[row], out var name)
                || classes.Find(name) is not { } label
            )
                continue;

            used.Add(ids[row]);
            matched++;
            replaced += rows.Known[row] >= 0 && rows.Known[row] != label ? 1 : 0;
            rows.Known[row] = label;
        }

        List<string> notes = [];
        if (used.Count < manual.Labels.Count)
            notes.Add(
                $"Manual labels that were ignored: {manual.Labels.Count - used.Count:N0}. Either the labeled row is not in dataset {resolved.Dataset.Id}, or the class is not defined in {resolved.Id}."
            );
        if (matched > used.Count)
            notes.Add(
                $"Manual labels are matched to rows by key. Some rows have the same key, so {used.Count:N0} manual labels apply to {matched:N0} rows."
            );
        if (replaced > 0)
            notes.Add(
                $"Rows whose manual label differs from the column '{resolved.Labeling.KnownLabels}': {replaced:N0}. The manual labels take precedence."
            );

        return notes;
    }
}
