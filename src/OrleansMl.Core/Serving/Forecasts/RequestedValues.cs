using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Finds a request's known values that are unlike those in the series' history.</summary>
internal static class RequestedValues
{
    /// <summary>Returns each row's note, or null for a row without one.</summary>
    /// <param name="keys">Each row's series.</param>
    /// <param name="inputs">The request's inputs, which may not have been validated yet.</param>
    public static string?[] FindNotes(
        ForecastPlan plan,
        SeriesTable table,
        string[] keys,
        IReadOnlyList<InferenceTensor> inputs
    )
    {
        var notes = new string?[keys.Length];
        foreach (var column in (plan.Regressors ?? []).Select(term => term.Column).Distinct())
        {
            var input = plan.Known![column].Input;
            var tensor = inputs.FirstOrDefault(each => each.Name == input.Name);
            if (tensor is not { Datatype: "FP32" or "FP64" or "INT32" or "INT64" })
                continue;

            var values = TensorValues.Numbers(tensor).Take(keys.Length);
            foreach (var rows in values.Index().GroupBy(row => keys[row.Index]))
            {
                if (!table.Series.TryGetValue(rows.Key, out var series))
                    continue;

                var past = SeriesMath.Range(KnownOutliers.Read(plan, series, column));
                foreach (
                    var (row, value) in rows.Where(each => KnownOutliers.IsFar(each.Item, past))
                )
                    notes[row] ??=
                        $"'{input.Column}' is {(float)value}, far outside the series' range of {(float)past.Min} to {(float)past.Max}, so its forecast is unreliable.";
            }
        }
        return notes;
    }
}
