using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Erasure.Links;
using OrleansMl.Services.Erasure.Steps;

namespace OrleansMl.Services.Erasure;

/// <summary>Deletes the predictions for erased rows that are stored for their outcomes.</summary>
internal sealed class PredictionErasure(IDatabaseSearch database) : IErasureStep
{
    private const string Kind = "predictions";
    private const string Noun = "stored prediction";

    private readonly HashSet<string> _collecting = [];

    public ErasurePhase Phase => ErasurePhase.Predictions;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var trace = pass.Trace;
        foreach (var stored in await database.ListPredictedModelsAsync(cancellationToken))
        {
            if (trace.Attempt.Includes(stored.TrimStart('~')))
                await EraseAsync(trace, stored, cancellationToken);
        }

        foreach (var model in _collecting)
            trace.Attempt.Report(
                new(
                    Kind,
                    model,
                    "a cycle was copying erased predictions into its dataset; apply the erasure again when it has ended"
                )
            );
    }

    private async Task EraseAsync(
        RowTrace trace,
        string stored,
        CancellationToken cancellationToken
    )
    {
        var attempt = trace.Attempt;
        var model = stored.TrimStart('~');
        var values = attempt.ValuesInRows(model);
        var keys = trace.Map.OfPredictions(model);
        List<StoredPrediction> erased = [];
        var doubts = default(RowDoubts);
        var others = 0;
        await database.ReadPredictionsAsync(stored, Judge, cancellationToken);

        doubts.Report(attempt, Kind, model, Noun);
        if (others > 0)
            attempt.ReportOtherRows(Kind, model, Plurals.Count(others, Noun));
        if (erased.Count == 0)
            return;

        attempt.AddSource($"predictions/{model}");
        await attempt.EraseAsync(new(Kind, model, Plurals.Count(erased.Count, Noun)), () =>
            database.DeletePredictionsAsync(stored, erased, cancellationToken)
        );

        void Judge(StoredPrediction prediction)
        {
            var verdict = trace.Links.Judge(trace.ToRow(model, prediction), keys);
            var inputs = JsonElement.Parse(prediction.Inputs ?? "{}");
            var isMatched = JsonEraser.Concerns(values, inputs);
            if (isMatched || verdict is RowVerdict.Erased)
            {
                erased.Add(prediction);

                // A cycle itself leaves out only the rows that hold a value.
                if (prediction.IsClaimed && !isMatched && !attempt.IsReadOnly)
                    _collecting.Add(model);
                return;
            }

            doubts = doubts.Add(verdict);
            if (values.Everywhere != values && JsonEraser.Concerns(values.Everywhere, inputs))
                others++;
        }
    }
}
