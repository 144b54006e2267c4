using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Console.Models.Playground;

/// <summary>Predicts with the API's parser, limits and prediction path, but outside monitoring.</summary>
internal sealed class FormPredictions(
    ModelPredictor models,
    ModelSignatures signatures,
    RequestLimits limits,
    InputSplitters? splitters = null
)
{
    // Keeps an explanation to about a second, even for a network on images.
    private const int Evaluations = 1_000;
    private const int MaxSamples = 64;
    private const int ImagePatches = 49;

    /// <summary>Returns the prediction for a request of one row, explained if the model allows it.</summary>
    /// <exception cref="InvalidInputException">The row does not fit the model.</exception>
    public async Task<TryResult> PredictAsync(
        ModelVersionSnapshot version,
        byte[] body,
        HttpContext context
    )
    {
        var signature = await signatures.GetAsync(version.Id, context.RequestAborted);
        var obstacle = FindObstacle(version);
        ExplanationBaseline[] baselines = obstacle is null
            ? [ExplanationBaseline.Mean, ExplanationBaseline.Zero]
            : [];
        foreach (var baseline in baselines)
        {
            var explain = new ExplanationRequest
            {
                Method = signature.Inputs.Any(input => input.Preprocessed)
                    ? ExplanationMethod.Occlusion
                    : ExplanationMethod.ShapleySampling,
                Samples = CountSamples(signature),
                Baseline = baseline,
                Output = Explanation.FindOutput(signature)!.Name,
            };
            try
            {
                var (response, inputs) = await CallAsync(version.Id, body, explain, context);
                return new(
                    response,
                    Explanation.Of(
                        response.Predictions[0],
                        signature,
                        PackedInputs.Expand(signature).Inputs
                    ),
                    baseline is ExplanationBaseline.Zero,
                    null
                )
                {
                    HeatMaps = await DrawAsync(
                        version,
                        inputs,
                        response.Predictions[0],
                        context.RequestAborted
                    ),
                };
            }
            catch (InvalidInputException error)
            {
                // If the row itself is wrong, the call without an explanation says so.
                obstacle = error.Message;
                if (error.Cause != ErrorCauses.UnknownTrainingMean)
                    break;
            }
        }

        return new(
            (await CallAsync(version.Id, body, explain: null, context)).Response,
            null,
            false,
            obstacle
        );
    }

    private async Task<IReadOnlyList<string>> DrawAsync(
        ModelVersionSnapshot version,
        IReadOnlyList<InferenceTensor> inputs,
        Prediction prediction,
        CancellationToken cancellationToken
    )
    {
        if (splitters is null)
            return [];

        var splitter = await splitters.GetAsync(version.Id, version.Signature, cancellationToken);
        List<string> urls = [];
        foreach (var input in splitter.Inputs.OfType<ImageInput>())
        {
            var file = inputs.First(tensor => tensor.Name == input.Name).Data[sizeof(uint)..];
            if (file.IsEmpty)
                continue;
            double[] values =
            [
                .. prediction
                    .Outputs[$"explanation_{input.Name}"]
                    .EnumerateArray()
                    .SelectMany(row => row.EnumerateArray())
                    .Select(Explanation.Number),
            ];
            var png = await DedicatedThread.RunAsync(
                () => RegionHeatMap.ToPng(file, input, values),
                cancellationToken
            );
            urls.Add($"data:image/png;base64,{Convert.ToBase64String(png)}");
        }
        return urls;
    }

    private static string? FindObstacle(ModelVersionSnapshot version)
    {
        // Every evaluation would count as a request to the pipeline's models, and in their monitoring.
        if (version.Pipeline is not null)
            return "This page cannot explain a pipeline's predictions. Try one of the pipeline's models instead.";
        if (Encoders.OnlyEmbeds(version.Signature))
            return "The model returns an embedding, which has no single value to explain.";
        if (Explanation.FindOutput(version.Signature) is null)
            return "The model has no floating-point output to explain.";
        return version.Signature.Inputs.Any(input => !input.Optional && input.Shape.Count == 0)
            ? "The prediction cannot be explained, because one of the model's inputs has no batch dimension."
            : null;
    }

    private static int CountSamples(ModelSignature signature)
    {
        var features = signature.Inputs.Sum(input =>
            input.Shape.Count > 3
                ? ImagePatches
                : input
                    .Shape.Skip(1)
                    .Aggregate(1.0, (product, size) => product * (size < 0 ? ImagePatches : size))
        );

        // Permutations are sampled in pairs.
        return (int)Math.Clamp(Evaluations / Math.Max(1, features), 2, MaxSamples) / 2 * 2;
    }

    private async Task<(
        PredictionResponse Response,
        IReadOnlyList<InferenceTensor> Inputs
    )> CallAsync(
        ModelVersionId version,
        byte[] body,
        ExplanationRequest? explain,
        HttpContext context
    )
    {
        var cancellationToken = context.RequestAborted;
        var route = await models.RouteAsync(
            new InferenceCall(version.Name, $"{version.Version}", Caller: Caller.Name(context))
            {
                IsUnmonitored = true,
            },
            cancellationToken
        );

        var callers = await signatures.OfCallersAsync(version, cancellationToken);
        var signature = await signatures.GetAsync(version, cancellationToken);

        // The memory is left to the collector, since a batch may still read it after a failure.
        var parsed = InstanceReader.Read(
            body,
            callers,
            maxInstances: 1,
            new TensorMemory(),
            InstanceNames.Form
        );
        var request = new InferenceRequest
        {
            Inputs = parsed.Inputs,
            Parameters = new InferenceParameters { Explain = explain },
        };
        await limits.ChargeAsync(context, route, request, body.Length);

        var response = await models.PredictAsync(route, request, cancellationToken);
        try
        {
            var json = new ArrayBufferWriter<byte>();
            PredictionWriter.Write(json, response, signature, parsed.Unseen);
            return (
                JsonSerializer.Deserialize<PredictionResponse>(
                    json.WrittenSpan,
                    ContractsJson.Options
                )!,
                Base64Images.Decode(version, signature, request).Inputs
            );
        }
        finally
        {
            response.Release();
        }
    }
}
