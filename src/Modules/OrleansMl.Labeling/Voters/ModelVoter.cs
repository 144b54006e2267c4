using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Labeling.Documents;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Labeling.Voters;

/// <summary>Votes by the predictions of a served model.</summary>
internal sealed class ModelVoter(
    LabelingFunctionDocument function,
    ModelVersionId model,
    RowInputs inputs,
    LabelClasses classes,
    ScoringCalls calls,
    DatasetImages? images = null
) : Voter
{
    private const int RowsPerCall = 1_024;

    private bool _hasScored;

    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        // The caller has a dedicated thread, which may block.
        var predictions = PredictAsync(columns, votes.Length, cancellationToken)
            .GetAwaiter()
            .GetResult();

        votes.Fill(LabelClasses.None);
        foreach (var (row, prediction) in predictions)
            votes[row] = function.Vote is { } vote
                ? VoteFor(vote, prediction)
                : VoteForPredicted(prediction);

        return votes.Length - predictions.Count;
    }

    protected override void Dispose(bool disposing)
    {
        inputs.Dispose();
        images?.Dispose();
        base.Dispose(disposing);
    }

    private async Task<List<(int Row, PredictedValue Prediction)>> PredictAsync(
        IReadOnlyList<ColumnBatch> columns,
        int rows,
        CancellationToken cancellationToken
    )
    {
        List<(int, PredictedValue)> predictions = [];
        var batch = (await inputs.JoinAsync(columns, rows, cancellationToken)).WithImages(images);
        foreach (var part in batch.Split([.. Enumerable.Range(0, rows)], RowsPerCall))
        {
            var scored = await calls.ScoreAsync(
                model,
                await batch.ReadAsync(part, cancellationToken),
                _hasScored,
                cancellationToken
            );
            if (scored.Rows.Length == 0)
                continue;

            _hasScored = true;
            var values = PredictedValues.Read(inputs.Signature, scored.Outputs);
            if (values.Count != scored.Rows.Length)
                throw new InvalidInputException(
                    $"Model {model} does not return one class or score per row. Use a classifier."
                );

            predictions.AddRange(scored.Rows.Zip(values));
        }
        return predictions;
    }

    private short VoteFor(string vote, PredictedValue prediction)
    {
        var wanted = function.Predicts ?? ModelClassOf(vote, prediction);
        if (
            prediction.Probabilities is { Count: < PredictedValue.MaxClasses } all
            && !all.ContainsKey(wanted)
        )
            throw new InvalidInputException(
                $"Model {model} has no class '{wanted}'. Set 'predicts' to one of its classes: {string.Join(", ", all.Keys.Order(StringComparer.Ordinal))}."
            );

        var matches = (function.Threshold, prediction) switch
        {
            ({ } threshold, { Number: { } score }) => score >= threshold,
            ({ } threshold, { Probabilities: { } probabilities }) =>
                probabilities.GetValueOrDefault(wanted, prediction.Rest) >= threshold,
            (null, { Label: { } label }) => label == wanted,
            _ => throw Unusable(prediction),
        };
        return matches ? classes.Find(vote)!.Value : LabelClasses.None;
    }

    private string ModelClassOf(string vote, PredictedValue prediction) =>
        prediction.Probabilities is { } all && !all.ContainsKey(vote)
            ? all.Keys.FirstOrDefault(
                name => classes.FindPredicted(name) == classes.Find(vote),
                vote
            )
            : vote;

    private short VoteForPredicted(PredictedValue prediction)
    {
        if (
            prediction.Label is not { } label
            || (function.Threshold is not null && prediction.Confidence is null)
        )
            throw Unusable(prediction);
        if (prediction.Confidence < function.Threshold)
            return LabelClasses.None;

        return classes.FindPredicted(label)
            ?? throw new InvalidInputException(
                $"Model {model} predicts '{label}', which is not one of the labeling's classes ({string.Join(", ", classes.Names.Take(20))}). To map the model's class to one of your classes, add two keys to the labeling function: 'predicts: MODEL_CLASS' and 'vote: YOUR_CLASS'."
            );
    }

    private InvalidInputException Unusable(PredictedValue prediction) =>
        new(
            prediction.Label is null
                ? $"Model {model} returns a score, not a class. Set 'vote' to a class and 'threshold' to a minimum score. Rows that reach this score get a vote for that class."
                : $"Model {model} returns no probabilities. Remove 'threshold'."
        );
}
