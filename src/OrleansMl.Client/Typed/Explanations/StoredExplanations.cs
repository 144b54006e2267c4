using OrleansMl.Client.Rows;
using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Client.Typed.Explanations;

/// <summary>Converts the explanation of a stored prediction to the names and types of a class.</summary>
internal static class StoredExplanations
{
    /// <param name="prediction">The served value, in the label's type.</param>
    public static Explanation<TLabel> Read<TRow, TLabel>(
        PredictionExplanation stored,
        Prediction<TLabel> prediction,
        RowMember? label
    )
    {
        // The prediction may be an earlier class's, so a column without a property keeps its name, as a window does.
        var members = RowType.FlatMembersOf(typeof(TRow));
        var inputs = stored
            .Inputs.Select(input =>
                (Property: RowType.Find(members, input.Name)?.Name ?? input.Name, Input: input)
            )
            .ToList();
        IEnumerable<string> notes = stored.Notes;
        if (label is not null && stored.Output is { } output && !label.Accepts(output))
            notes = notes.Append($"The version predicted '{output}', and not {label.Place}.");

        return new()
        {
            Prediction = prediction with
            {
                Version = stored.Version,
                Id = PredictionIds.Format($"{stored.Prediction}", stored.Row),
                Source = stored.IsRule ? PredictionSource.Rule : PredictionSource.Model,
                Notes = notes.ToArray(),
            },
            At = stored.At,
            ExplainedClass = stored.ExplainedClass,
            ExplainedValue = stored.ExplainedValue ?? 0,
            Baseline = stored.Baseline ?? 0,
            Inputs = inputs
                .DistinctBy(each => each.Property)
                .ToDictionary(each => each.Property, each => each.Input.Value),
            Contributions = inputs
                .Where(each => each.Input.Contribution is not null)
                .Select(each => new Contribution
                {
                    Property = each.Property,
                    Value = each.Input.Contribution!.Value,
                })
                .ToArray(),
        };
    }
}
