using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Tests each input by itself for whether it gives a target away.</summary>
internal static class TargetLeakageCheck
{
    /// <summary>The warnings are stored with the run and the version, so their number is limited.</summary>
    public const int MaxWarnings = 20;

    /// <summary>The fix for a feature that a feature view computes from labels.</summary>
    public const string FeatureFix =
        "A feature that aggregates past labels must not include the label being predicted, so its time window must end before that label arrives. Make sure that the feature's 'gap' is at least as long as a label takes to arrive, or set 'available_at' to the column that records when each label arrived.";

    public static IReadOnlyList<TrainingWarning> Run(CheckedData data, RowSample sample)
    {
        var targets = data.Targets.Select(head => new SampledTarget(data, sample, head)).ToList();
        List<TrainingWarning> warnings = [];
        // The split already keeps the groups and periods of training rows out of the held-out rows.
        foreach (
            var column in data.Inputs.Where(input =>
                input.Name != data.Group?.Name && input.Name != data.SplitTime?.Name
            )
        )
        {
            data.Pulse();
            warnings.AddRange(
                targets.SelectMany(target => Test(data, sample, column, target)).Take(1)
            );
        }

        if (warnings.Count <= MaxWarnings)
            return warnings;
        var last = warnings[MaxWarnings - 1];
        var rest =
            $"{Plurals.Count(warnings.Count - MaxWarnings, "more input with possible leakage is", "more inputs with possible leakage are")} not listed.";
        return
        [
            .. warnings.Take(MaxWarnings - 1),
            last with
            {
                Message = $"{last.Message} {rest}",
                Finding = last.Finding is null ? null : $"{last.Finding} {rest}",
            },
        ];
    }

    private static IEnumerable<TrainingWarning> Test(
        CheckedData data,
        RowSample sample,
        DatasetColumn column,
        SampledTarget target
    )
    {
        foreach (var view in ViewsOf(data, sample, column, target))
        {
            var evidence = TargetDependence.Find(view, target, target.Rows)
                ?? (target.IsNumber ? null : ClassMarkers.Find(view, target));
            if (evidence is null)
                continue;

            var finding = $"Possible target leakage: {view.Subject} {evidence}.";
            yield return new TrainingWarning
            {
                Code = TrainingWarningCodes.TargetLeakage,
                Column = column.Name,
                Finding = column.Feature is null ? finding : null,
                Message = $"{finding} {FixOf(data, column, view)}",
            };
        }
    }

    private static IEnumerable<InputView> ViewsOf(
        CheckedData data,
        RowSample sample,
        DatasetColumn column,
        SampledTarget target
    )
    {
        // That equal sentences have equal labels is no leak, but that some rows lack a text can be one.
        foreach (var view in InputView.Of(column, sample))
            yield return data.IsProse(column) && view.DistinctValues > InputView.FewValues
                ? TextViews.Presence(view)
                : view;
        if (!data.IsFreeText(column))
            yield break;

        if (target.IsNumber)
            yield return TextViews.FirstNumber(column, sample);
        else if (TextViews.Keywords(column, sample, target, data.IsProse(column)) is { } keywords)
            yield return keywords;
    }

    private static string FixOf(CheckedData data, DatasetColumn column, InputView view)
    {
        if (column.Feature is not null)
            return $"If '{column.Name}' is known at prediction time, such as an earlier value of a slowly changing target, the feature is legitimate and you can ignore this warning. {FeatureFix}";

        var remove =
            $"If '{column.Name}' is not known at prediction time, the scores will not hold in production. Remove the column from input_features, or pass it to 'oml auto --except'.";
        return column.Kind switch
        {
            ColumnKind.Date when data.SplitTime is null =>
                $"{remove} If it is a timestamp column, import with --time so that the model is validated on later rows.",
            ColumnKind.Text
            or ColumnKind.Integer when data.Group is null && CouldIdentifyEntities(view) =>
                $"{remove} If the column is an ID that several rows share, such as a customer ID, import with --group.",
            _ => remove,
        };
    }

    /// <summary>Identifiers have many values, which repeat, and none of which is a default that fills a tenth of the rows.</summary>
    private static bool CouldIdentifyEntities(InputView view) =>
        view.DistinctValues > InputView.FewValues
        && view.DistinctValues <= view.Values.Length / 2
        && view.Values.CountBy(value => value).All(value => value.Value < view.Values.Length / 10);
}
