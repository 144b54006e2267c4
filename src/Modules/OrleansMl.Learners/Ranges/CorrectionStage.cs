using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Learners.Keys;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Learners.Ranges;

/// <summary>Applies a key's correction to the rows of one request.</summary>
/// <param name="rowTerms">The terms of all rows, row by row.</param>
internal sealed class CorrectionStage(
    SharedModel model,
    KeyView view,
    double[] rowTerms,
    bool explain,
    string[]? warnings
) : IOutputCorrection
{
    /// <summary>The corrected rows, once the stage has run.</summary>
    public KeyPrediction[] Predictions { get; } =
        new KeyPrediction[rowTerms.Length / model.Terms.Count];

    public InferenceResponse Apply(in InferenceRoute route, InferenceResponse response)
    {
        var values = model.Output.Read(response.Outputs, Predictions.Length);
        var width = model.Terms.Count;
        for (var row = 0; row < values.Length; row++)
        {
            var prediction = Correct(values[row], rowTerms.AsSpan(row * width, width));
            Predictions[row] = route.Prediction.IsNone
                ? prediction
                : prediction with
                {
                    PredictionId = route.Prediction,
                    PredictionRow = row,
                };
            values[row] = prediction.Value;
        }

        // Only monitoring reads the tensors.
        return route.Snapshot.Serving.Policy.Watch is null && route.Prediction.IsNone
            ? response
            : response with
            {
                Outputs = model.Output.Replace(response.Outputs, values),
            };
    }

    private KeyPrediction Correct(double shared, Span<double> terms)
    {
        var link = model.Output.LinkOf(view.IsLog);
        var score = KeyCorrection.ToScore(shared, link);
        terms[1] = score;
        var contributions = explain
            ? new Dictionary<string, double> { ["shared model"] = score }
            : null;
        var value = shared;
        if (view.Correction is [var weights, var means, var deviations, [var recent]])
        {
            var correction = new KeyCorrection(weights, means, deviations, recent);
            score += recent;
            contributions?["recent errors"] = recent;
            for (var term = 0; term < terms.Length; term++)
            {
                var part = correction.Of(term, terms[term]);
                score += part;
                contributions?[model.Terms.Names[term]] =
                    part + contributions.GetValueOrDefault(model.Terms.Names[term]);
            }
            value = KeyCorrection.ToValue(score, link);
            if (view.IsNonNegative && value < 0)
            {
                contributions?["floor at 0"] = -value;
                value = 0;
            }
        }

        return new()
        {
            Value = value,
            Events = view.Events,
            Version = view.Version,
            Shared = shared,
            Label = model.Output.LabelOf(value),
            Contributions = contributions,
            Warnings = warnings,
        };
    }
}
