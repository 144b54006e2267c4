namespace OrleansMl.Core.Reports.Robustness;

/// <summary>A black-box attack on categories and text. It tries single edits: another known value of one category, or one word removed.</summary>
internal sealed class EditAttack(ReportContext context, IReadOnlyList<AttackedFeature> features)
{
    private const int MaxWords = 30;

    // Each feature's first choice comes before any second choice, in case the queries run out.
    private readonly (AttackedFeature Feature, int Choice)[] _edits =
    [
        .. features
            .SelectMany(feature =>
                Enumerable.Range(0, ChoicesOf(feature)).Select(choice => (feature, choice))
            )
            .OrderBy(edit => edit.choice)
            .Take(context.Options.AttackQueries),
    ];

    /// <summary>The number of edits that are tried on each row.</summary>
    public int Queries => _edits.Length;

    /// <summary>Returns each row with its most harmful edit.</summary>
    public AttackedRows Run(AttackedRows clean)
    {
        var worst = clean.First(clean.Count);
        var chosen = new (int Column, string Value)?[clean.Count];
        foreach (var (feature, choice) in _edits)
        {
            var values = Enumerable
                .Range(0, clean.Count)
                .Select(row => Edit(clean.Rows, row, feature, choice))
                .ToList();
            int[] open = [.. worst.Open(context).Where(row => values[row] is not null)];
            if (open.Length == 0)
                continue;

            var candidates = clean.Rows.Take(open);
            for (var at = 0; at < open.Length; at++)
                ColumnElements.SetText(candidates.Columns[feature.Index], at, values[open[at]]!);
            var edited = AttackedRows.Of(
                context,
                candidates,
                context.Model.Predict(candidates).Values
            );

            foreach (var (at, row) in open.Index())
            {
                if (edited.Errors[at] <= worst.Errors[row])
                    continue;
                worst.Errors[row] = edited.Errors[at];
                worst.Predicted[row] = edited.Predicted[at];
                chosen[row] = (feature.Index, values[row]!);
            }
        }

        for (var row = 0; row < chosen.Length; row++)
        {
            if (chosen[row] is var (column, value))
                ColumnElements.SetText(worst.Rows.Columns[column], row, value);
        }
        return worst;
    }

    private static int ChoicesOf(AttackedFeature feature) =>
        feature switch
        {
            { Role: FeatureRole.Text } => MaxWords,
            { Values.Count: > 1 } => feature.Values.Count,
            _ => 0,
        };

    /// <summary>Returns a row's edited value; null if the edit does not apply to it.</summary>
    private static string? Edit(ReportRows rows, int row, AttackedFeature feature, int choice)
    {
        var value = ColumnElements.Text(rows.Columns[feature.Index], row);
        if (feature.Role is FeatureRole.Category)
            return value is null || value == feature.Values[choice] ? null : feature.Values[choice];

        var words = ColumnElements.Words(value);
        return words.Length > 1 && choice < words.Length
            ? string.Join(' ', words.Where((_, i) => i != choice))
            : null;
    }
}
