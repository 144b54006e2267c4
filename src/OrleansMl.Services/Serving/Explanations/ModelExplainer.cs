using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>
/// Explains any model's predictions by running it on rows with replaced features. The runs call the predictor directly, bypassing monitoring
/// and traffic comparison. Thread-safe.
/// </summary>
public sealed class ModelExplainer(
    IVersionPredictor predictor,
    ModelSignatures signatures,
    IExplanationReferences references,
    TreeExplainer trees,
    IOptions<ExplanationOptions> options,
    InputSplitters? splitters = null
)
{
    private const int MaxOrders = 10_000;

    /// <summary>The approximate cost of explaining one row over all trees, in model runs.</summary>
    private const int TreeRuns = 20;

    /// <summary>Computes the additional outputs described in <see cref="ExplanationRequest"/>.</summary>
    /// <exception cref="InvalidInputException">The request is invalid or too expensive; the message gives the numbers.</exception>
    public async ValueTask<IReadOnlyList<InferenceTensor>> ExplainAsync(
        InferenceRoute route,
        InferenceRequest request,
        ExplanationRequest explain,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(explain);
        var signature = await signatures.GetAsync(route.Version, cancellationToken);
        var output = Output(route.Version, signature, explain.Output, "explain.output");
        var classes = new ExplainedClasses(signature, output, explain);
        var splitter = splitters is null
            ? InputSplitter.None
            : await splitters.GetAsync(route.Version, signature, cancellationToken);
        var (cut, rowMaps) =
            splitter.Inputs.Count == 0
                ? Split(request.Inputs, splitter, explain)
                : await DedicatedThread.RunAsync(
                    () => Split(request.Inputs, splitter, explain),
                    cancellationToken
                );
        var rows = cut.Length;
        var profile =
            explain.Baseline == ExplanationBaseline.Mean
                ? await references.GetAsync(route.Version, route.Snapshot, cancellationToken)
                : null;

        var batch = signature.Inputs.All(i => i.Shape is [-1, ..])
            ? Math.Min(options.Value.BatchRows, splitter.MaxBatchRows)
            : 1;
        var exact =
            explain.Method == ExplanationMethod.Shapley
                ? await trees.GetAsync(route.Version, cancellationToken)
                : null;
        var targets = await classes.TargetsAsync(
            predictor,
            route.Version,
            request.Inputs,
            rows,
            cancellationToken
        );
        var results = new (AttributionResult Result, int Target)[rows];
        for (var r = 0; r < rows; r++)
        {
            var row = cut[r];
            var maps = rowMaps[r];
            ReadOnlyMemory<byte>[] other =
            [
                .. row.Select(
                    (input, i) =>
                        maps[i].Parts is not null
                            ? default
                            : BaselineRows.Of(input, explain.Baseline, profile)
                ),
            ];
            if (exact is not null)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var (scores, element) = exact.Explain(
                    output,
                    targets[r],
                    row,
                    [.. row.Select((input, i) => input with { Data = other[i] })],
                    (input, feature) => PlayerOf(request.Inputs, maps, input, feature),
                    maps.Sum(map => map.Count)
                );
                results[r] = (classes.Orient(scores, isLogOdds: true), element);
                continue;
            }
            var runs = new ExplanationRuns(
                predictor,
                route.Version,
                output,
                new RowPerturbation(row, other, maps),
                targets[r],
                batch,
                cancellationToken
            );
            var players = maps.Sum(map => map.Count);
            var result =
                explain.Method == ExplanationMethod.Occlusion
                    ? await Attribution.OcclusionAsync(players, runs.ValuesAsync)
                    : await Attribution.ShapleyAsync(
                        players,
                        explain.Samples,
                        explain.Seed,
                        runs.ValuesAsync
                    );
            results[r] = (classes.Orient(result, isLogOdds: false), runs.Target!.Value);
        }
        // Only a model that was trained here gives FP64 because of a large target; explanations of imported ones stay FP32.
        var isLarge =
            signature.Inputs.Any(input => input.Kind is not null)
            && signature.Outputs.Any(o => o.Name == output && o.Datatype == "FP64");
        InferenceTensor[] outputs =
        [
            .. ExplanationOutputs.Of(signature, request.Inputs, rowMaps, results, isLarge),
            .. classes.Outputs([.. results.Select(explained => explained.Target)]),
        ];
        return outputs;
    }

    /// <summary>Returns how many rows with these inputs one request can explain within the cost limit; at least 1.</summary>
    internal int RowsPerRequest(IReadOnlyList<InferenceTensor> inputs, ExplanationRequest explain)
    {
        var players = inputs.Sum(input => PlayerMap.Of(input, Patch(explain)).Count);
        var each = Math.Max(1, EvaluationsPerRow(players, explain));
        return (int)Math.Max(1, options.Value.MaxEvaluations / each);
    }

    /// <summary>Cuts a request into rows, finds the players of each row, and checks the cost.</summary>
    private (InferenceTensor[][] Rows, PlayerMap[][] Maps) Split(
        IReadOnlyList<InferenceTensor> inputs,
        InputSplitter splitter,
        ExplanationRequest explain
    )
    {
        PlayerMap[] whole = [.. inputs.Select(input => PlayerMap.Of(input, Patch(explain)))];
        var count = Rows(inputs);
        CheckCost(count, whole.Sum(map => map.Count), splitter.Cost, explain);
        if (splitter.HasEncoders && explain.Method is ExplanationMethod.Shapley)
            throw new InvalidInputException(
                "explain: exact Shapley values are not available for the regions of an image file or the words of a text. Use the method 'occlusion' or 'shapley-sampling'."
            );

        var cut = inputs.Select(RowPerturbation.Rows).ToArray();
        var rows = new InferenceTensor[count][];
        var maps = new PlayerMap[count][];
        for (var r = 0; r < count; r++)
        {
            rows[r] =
            [
                .. inputs.Select(
                    (input, i) =>
                        input with
                        {
                            Shape = [1, .. input.Shape.Skip(1)],
                            Data = cut[i][r],
                        }
                ),
            ];
            maps[r] =
            [
                .. rows[r]
                    .Select(
                        (input, i) =>
                            splitter.Split(input, explain) is { } parts
                                ? PlayerMap.Of(parts)
                                : whole[i]
                    ),
            ];
            CheckCost(count, maps[r].Sum(map => map.Count), splitter.Cost, explain);
        }
        return (rows, maps);
    }

    private static long EvaluationsPerRow(int players, ExplanationRequest explain) =>
        explain.Method == ExplanationMethod.Occlusion ? players + 2L
        : explain.Method == ExplanationMethod.Shapley ? TreeRuns
        : ((long)explain.Samples * (players - 1)) + 2;

    /// <summary>Maps a tree feature to its Shapley player: the element's for a vector input, otherwise the input's.</summary>
    private static int PlayerOf(
        IReadOnlyList<InferenceTensor> inputs,
        PlayerMap[] maps,
        string input,
        int feature
    )
    {
        var first = 0;
        for (var i = 0; i < maps.Length; i++)
        {
            if (inputs[i].Name == input)
                return first + (maps[i].Players.Length > 1 ? maps[i].Players[feature] : 0);
            first += maps[i].Count;
        }
        // An omitted input is also missing in the baseline, so it contributes nothing.
        return 0;
    }

    private static int Rows(IReadOnlyList<InferenceTensor> inputs)
    {
        var first = inputs[0];
        foreach (var input in inputs)
        {
            if (input.Shape[0] != first.Shape[0])
                throw new InvalidInputException(
                    $"explain: all inputs must have the same number of rows. The row count is {first.Shape[0]} for input '{first.Name}', but {input.Shape[0]} for input '{input.Name}'."
                );
        }
        return (int)first.Shape[0];
    }

    private static int? Patch(ExplanationRequest explain) =>
        explain.Patch is null or >= 1
            ? explain.Patch
            : throw new InvalidInputException(
                $"explain.patch: expected 1 or more, got {explain.Patch}."
            );

    /// <summary>Returns the named output, or else the probabilities, or else the first numeric output.</summary>
    internal static string Output(
        ModelVersionId version,
        ModelSignature signature,
        string? name,
        string key
    )
    {
        var numbers = signature.Outputs.Where(o => o.Datatype != TensorDatatypes.Bytes).ToList();
        if (name is null)
            return (
                ModelOutputs.FindProbabilities(signature)
                ?? numbers.Find(o => o.Datatype.StartsWith("FP", StringComparison.Ordinal))
                ?? numbers.Find(o => !o.Auxiliary)
            )?.Name
                ?? throw new InvalidInputException(
                    $"model {version}: the model has no numeric output to explain."
                );
        return numbers.Exists(o => o.Name == name)
            ? name
            : throw new InvalidInputException(
                $"model {version}: {key}: the model has no numeric output named '{name}'. Its numeric outputs are [{string.Join(", ", numbers.Select(o => $"'{o.Name}'"))}]."
            );
    }

    private void CheckCost(int rows, int players, int cost, ExplanationRequest explain)
    {
        var limits = options.Value;
        if (!Enum.IsDefined(explain.Method) || !Enum.IsDefined(explain.Baseline))
            throw new InvalidInputException(
                "explain: the method or the baseline is unknown. The method must be 'occlusion', 'shapley' or 'shapley-sampling'. The baseline must be 'mean' or 'zero'."
            );
        if (explain.Samples < 1 || explain.Samples > MaxOrders)
            throw new InvalidInputException(
                $"explain.samples: expected 1 to {MaxOrders}, got {explain.Samples}."
            );
        if (players > limits.MaxPlayers)
            throw new InvalidInputException(
                $"explain: expected at most {limits.MaxPlayers} features per row ({ExplanationOptions.Section}:{nameof(limits.MaxPlayers)}), got {players}. Each tensor element or image patch counts as a feature. To reduce the count, increase the patch size."
            );
        var each = EvaluationsPerRow(players, explain);
        if (cost > 1 && rows * each > limits.MaxEvaluations / cost)
            throw new InvalidInputException(
                $"explain: the request needs at least {rows * each} predictions, but the limit for this model's image files or texts is {limits.MaxEvaluations / cost} ({ExplanationOptions.Section}:{nameof(limits.MaxEvaluations)} divided by {cost}). Use fewer rows, fewer 'samples', a larger 'patch' or the method 'occlusion'."
            );
        if (rows * each > limits.MaxEvaluations)
            throw new InvalidInputException(
                $"explain: the request needs {rows * each} model evaluations, but the limit is {limits.MaxEvaluations} ({ExplanationOptions.Section}:{nameof(limits.MaxEvaluations)}). The request has {rows} rows, each with {players} features to explain. Use fewer rows or fewer 'samples'. For images, a larger 'patch' size gives fewer features."
            );
    }
}
