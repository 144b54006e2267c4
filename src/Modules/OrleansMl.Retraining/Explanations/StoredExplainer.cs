using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Explanations;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;
using static System.FormattableString;

namespace OrleansMl.Retraining.Explanations;

/// <summary>
/// Explains a stored prediction with its own version and inputs, or says why it cannot. The version runs outside the prediction path, so
/// nothing is looked up, pseudonymized again, stored or counted.
/// </summary>
internal sealed class StoredExplainer(
    ModelRoutes routes,
    PredictionFinder finder,
    ModelSignatures signatures,
    IVersionPredictor predictor,
    ModelExplainer explainer,
    IOutcomeRowStore store
)
{
    private static readonly ExplanationRequest Default = new()
    {
        Method = ExplanationMethod.ShapleySampling,
    };

    /// <inheritdoc cref="IPredictionExplanationGrain.ExplainAsync"/>
    public async Task<PredictionExplanation> ExplainAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken cancellationToken
    )
    {
        var route = await routes.GetAsync(model, cancellationToken);
        var prediction = await finder.FindAsync(route, query, cancellationToken);
        if (prediction.Version > route.Model.LatestVersion)
            route = await routes.IncludeAsync(route, prediction.Version, cancellationToken);

        var signature = await FindSignatureAsync(route, prediction.Version, cancellationToken);
        var inputs = prediction.Inputs is null ? null : new StoredInputs(prediction.Inputs);
        var known = await AddCalibrationAsync(
            Describe(model, prediction, signature, inputs),
            route,
            signature,
            cancellationToken
        );
        if (inputs is null)
            return Note(known, "Its inputs were not stored, because continuous training was off.");
        if (signature is null)
            return Note(
                known,
                Invariant(
                    $"Version {prediction.Version} was deleted, so there are no contributions."
                )
            );
        if (known.IsRule)
            return Note(
                known,
                "The application's rule made this prediction, so there are no contributions."
            );
        if (inputs.ToTensors(signature) is not { } tensors)
            return Note(
                known,
                "The version rejects the stored inputs, so there are no contributions."
            );

        var version = new ModelVersionId(model, prediction.Version);
        var request = new InferenceRequest { Inputs = tensors };
        if (
            !await IsReproducedAsync(
                version,
                signature,
                request,
                prediction.Value,
                cancellationToken
            )
        )
            known = Note(
                known,
                "The version alone predicts another value than was served, as after a learner's correction. The contributions explain its own."
            );

        try
        {
            var outputs = await explainer.ExplainAsync(
                new(new(model, ""), version, route),
                request,
                query.Explain ?? Default,
                cancellationToken
            );
            return AddContributions(known, signature, outputs);
        }
        catch (InvalidInputException error) when (error.Cause == ErrorCauses.UnknownTrainingMean)
        {
            return Note(
                known,
                "The version's training rows were deleted, so there are no contributions, except against the baseline 'zero'."
            );
        }
    }

    private static PredictionExplanation Describe(
        string model,
        LoggedPrediction prediction,
        ModelSignature? signature,
        StoredInputs? inputs
    )
    {
        var columns = signature is null
            ? inputs?.Columns
            : PackedInputs.Expand(signature).Inputs.Select(ColumnOf);
        return new()
        {
            Model = model,
            Prediction = PredictionId.Parse(prediction.Id),
            Row = prediction.Row,
            Version = prediction.Version,
            At = prediction.At,
            IsRule =
                signature?.Inputs.Any(input => input.Name == RetrainingPolicy.RuleColumn) is true,
            Output = signature?.Outputs is [var output, ..] ? ColumnOf(output) : null,
            Served = ServedValues.Of(prediction.Value),
            Inputs = inputs is null
                ? []
                : columns!
                    .Except([RetrainingPolicy.RuleColumn])
                    .Select(column => new ExplainedInput
                    {
                        Name = column,
                        Value = inputs.ValueOf(column),
                    })
                    .ToArray(),
        };
    }

    private static PredictionExplanation AddContributions(
        PredictionExplanation known,
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> outputs
    )
    {
        // The contributions come first, and the totals last, whatever the inputs are called.
        var contributions = PackedInputs
            .Expand(signature)
            .Inputs.ToLookup(ColumnOf, input =>
                Sum(outputs.First(output => output.Name == $"explanation_{input.Name}"))
            );
        return known with
        {
            Inputs = known
                .Inputs.Select(input =>
                    input with
                    {
                        Contribution = contributions[input.Name].Sum(),
                    }
                )
                .OrderByDescending(input => Math.Abs(input.Contribution!.Value))
                .ToArray(),
            ExplainedClass = outputs.LastOrDefault(output => output.Name == "explained_class")
                is { } name
                ? ReadText(name)
                : null,
            ExplainedValue = Sum(outputs.Last(output => output.Name == "explanation_value")),
            Baseline = Sum(outputs.Last(output => output.Name == "explanation_base")),
        };
    }

    private static string ColumnOf(TensorSignature tensor) => tensor.Column ?? tensor.Name;

    private static double Sum(InferenceTensor tensor) =>
        Enumerable
            .Range(0, TensorElement.Elements(tensor))
            .Sum(index => TensorElement.Number(tensor.Datatype, tensor.Data.Span, index));

    private static string? ReadText(InferenceTensor tensor)
    {
        var offset = 0;
        return TensorElement.Category(tensor.Datatype, tensor.Data.Span, 0, ref offset);
    }

    private static PredictionExplanation Note(PredictionExplanation known, string note) =>
        known with
        {
            Notes = known.Notes.Append(note).ToArray(),
        };

    private async Task<ModelSignature?> FindSignatureAsync(
        RouteSnapshot route,
        int version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return route.Model.HasVersion(version)
                ? await signatures.GetAsync(new(route.Model.Name, version), cancellationToken)
                : null;
        }
        catch (NotFoundException)
        {
            // It was pruned since this silo read the model.
            return null;
        }
    }

    private async Task<PredictionExplanation> AddCalibrationAsync(
        PredictionExplanation known,
        RouteSnapshot route,
        ModelSignature? signature,
        CancellationToken cancellationToken
    )
    {
        if (route.Serving.Policy.Retraining is not ({ Calibrate: true } or { Interval: not null }))
            return known;

        var state = await store.GetStateAsync(known.Model, cancellationToken);
        if (
            state.Calibration.Recent.LastOrDefault(each => each.At <= known.At)
            is not { } calibration
        )
            return Note(
                known,
                "No calibration of that time is stored, so this is the version's own prediction."
            );

        // A deleted version had the same costs as its successors.
        signature ??= await FindSignatureAsync(
            route,
            route.Model.Versions().LastOrDefault(),
            cancellationToken
        );
        var hasThreshold = signature?.Outputs.Any(output => output.Threshold is not null) is true;
        return known with
        {
            Calibrated = ServedValues.Calibrate(known.Served, calibration, hasThreshold),
        };
    }

    private async Task<bool> IsReproducedAsync(
        ModelVersionId version,
        ModelSignature signature,
        InferenceRequest request,
        PredictedValue served,
        CancellationToken cancellationToken
    )
    {
        var response = await predictor.PredictAsync(version, request, cancellationToken);
        try
        {
            return PredictedValues.Read(signature, response.Outputs) is not [var repeated]
                || ServedValues.AreSame(served, repeated);
        }
        finally
        {
            response.Release();
        }
    }
}
