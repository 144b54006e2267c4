using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Decides which parameters of an imported graph a run trains, directly or through adapters.</summary>
internal sealed class GraphWeightPlanner
{
    private readonly TrainingConfig _config;
    private readonly TrainableGraph _graph;
    private readonly PlanReading _reading;
    private readonly IReadOnlyList<GraphParameter> _parameters;
    private readonly List<GraphWeight> _weights;
    private readonly IReadOnlyList<string> _tensors;
    private readonly IReadOnlySet<string> _detached;
    private readonly LearningRateMultipliers _rates;

    /// <summary>Whether the final layer is a language model's. It is pretrained and large, so LoRA leaves it frozen, as PEFT does.</summary>
    private readonly bool _predictsTokens;

    /// <summary>The weights and the statistics that a multiplier can address.</summary>
    private readonly List<GraphWeight> _addressable;

    /// <summary>Looks at the parameters that some tensors depend on.</summary>
    public GraphWeightPlanner(
        TrainingConfig config,
        TrainableGraph graph,
        IReadOnlyList<string> tensors,
        IReadOnlyList<PlannedHead> heads,
        PlanReading reading
    )
    {
        _config = config;
        _graph = graph;
        _reading = reading;
        _tensors = tensors;
        _parameters = graph.ParametersOf(tensors);
        _detached = graph.FindDetached(tensors);
        var final = heads
            .Where(head => head.Head.Layers.Count == 0)
            .SelectMany(head =>
                FinalLayer.ParametersBehind(graph.Index, head.Scores ?? head.Source.Readout.Tensor)
            )
            .ToHashSet();
        _predictsTokens = heads is [{ Scores: { } scores }] && PredictsTokens(graph, scores);
        _weights =
        [
            .. _parameters
                .Where(parameter => parameter.StatisticOf is null)
                .Select(parameter =>
                    ToWeight(parameter) with
                    {
                        IsHead = final.Contains(parameter.Name),
                    }
                ),
        ];
        _addressable =
        [
            .. _weights,
            .. _parameters.Where(parameter => parameter.IsStandalone).Select(ToWeight),
        ];
        _rates = new LearningRateMultipliers(config.StartFrom!, _addressable);
        CheckParts([
            .. heads
                .SelectMany(head =>
                    ParameterNames.OfLayers(ParameterNames.Head(head.Head.Name), head.Head.Layers)
                )
                .Select(array => array.Name),
        ]);
    }

    /// <summary>The number of the graph's weights that the heads depend on, trained or not.</summary>
    public long Total => _weights.Sum(weight => weight.ToSpec().Elements);

    /// <summary>Whether any weight belongs to a final layer of the graph.</summary>
    public bool HasFinalLayer => _weights.Exists(weight => weight.IsHead);

    /// <summary>Whether <c>no_grad</c> or <c>detach</c> leaves every weight without a gradient.</summary>
    public bool IsDetached => _weights.Count > 0 && _detached.Count == _weights.Count;

    /// <summary>Returns the weights that are trained directly.</summary>
    public List<GraphWeight> Trained() =>
        Unfrozen().FindAll(weight => !_detached.Contains(weight.Name));

    /// <summary>Returns the running statistics of the batch normalization layers that are not frozen. They need no gradient.</summary>
    public List<GraphWeight> Statistics()
    {
        HashSet<string> unfrozen = [.. Unfrozen().Select(weight => weight.Name)];
        return
        [
            .. _parameters
                .Where(parameter =>
                    parameter.IsUpdatedWith(unfrozen)
                    && (
                        !parameter.IsStandalone
                        || (_config.Lora is null && HasRate(ToWeight(parameter)))
                    )
                )
                .Select(parameter => ToWeight(parameter) with { IsStatistic = true }),
        ];
    }

    /// <summary>Returns a note for each kind of tensor that stays fixed although the configuration does not freeze it.</summary>
    public IEnumerable<string> DescribeFixed()
    {
        if (_weights.FindAll(weight => _detached.Contains(weight.Name)) is [_, ..] detached)
            yield return $"No gradient reaches {GraphText.Names(detached.Select(weight => weight.Path))}, because the module uses no_grad or detach. These parameters stay fixed.";

        if (_graph.FindDoubtful(_tensors) is [_, ..] doubtful)
            yield return $"The constants {GraphText.Names(doubtful.Select(tensor => tensor.Name))} ({doubtful.Sum(tensor => tensor.Elements()):N0} values) were not recognized as parameters, and stay fixed. If they are parameters of a PyTorch module, register it with orleansml.deploy.";
    }

    private List<GraphWeight> Unfrozen()
    {
        HashSet<string> frozen =
        [
            .. _parameters
                .Where(parameter => parameter.IsFrozen)
                .Select(parameter => parameter.Name),
        ];

        // A multiplier for a part that the author froze entirely can only mean that it should be trained.
        var parts = _config
            .StartFrom!.Rates.Where(rate => rate.Value > 0)
            .Select(rate =>
                _weights
                    .Where(weight => LearningRateMultipliers.Covers(rate.Key, weight))
                    .Select(weight => weight.Name)
                    .ToList()
            );
        frozen.ExceptWith([.. parts.Where(frozen.IsSupersetOf).SelectMany(part => part)]);

        return _weights.FindAll(weight =>
            (_config.Lora is null || (weight.IsHead && !_predictsTokens))
            && !frozen.Contains(weight.Name)
            && HasRate(weight)
        );
    }

    /// <summary>Returns the adapters that the configuration asks for.</summary>
    public List<LoraAdapter> Adapters()
    {
        if (_config.Lora is not { } lora)
            return [];

        var scale = (float)(lora.Alpha / lora.Rank ?? 2);
        List<LoraAdapter> all = [];
        foreach (var weight in _weights.Where(weight => !weight.IsHead))
        {
            if (MatrixProducts.With(_graph.Index, weight.Name) is [var product, ..])
                all.Add(
                    new LoraAdapter(
                        weight,
                        MatrixProducts.Of(_graph.Index, product)!.Value.IsTransposed,
                        lora.Rank,
                        scale
                    )
                );
        }

        if (all.Count == 0)
            _reading.ReportKey(
                "lora",
                "the graph has no matrix product before its final layer, and convolutions and recurrent layers get no adapters. Remove this setting, and freeze parts with start_from.rates instead."
            );
        foreach (
            var (i, target) in lora
                .Targets.Index()
                .Where(target =>
                    all.Count > 0 && !all.Exists(adapter => IsTarget(adapter, target.Item))
                )
        )
            _reading.ReportKey(
                "lora",
                $"targets[{i}]",
                $"no matrix product has '{target}' in its path. The paths are {GraphText.Names(all.Select(adapter => adapter.Matrix.Path))}."
            );

        return all.FindAll(adapter =>
            HasRate(adapter.Matrix)
            && !_detached.Contains(adapter.Matrix.Name)
            && (lora.Targets.Count == 0 || lora.Targets.Any(target => IsTarget(adapter, target)))
        );
    }

    private static bool PredictsTokens(TrainableGraph graph, string scores) =>
        FinalLayer.Find(graph.Index, scores) is { } layer
        && graph
            .InputsOf([scores])
            .Any(input =>
                GraphInputRange.Of(graph, PreprocessedInputs.SignatureOf(input))?.High + 1
                == layer.Outputs
            );

    private static bool IsTarget(LoraAdapter adapter, string target) =>
        $".{adapter.Matrix.Path.Replace('/', '.')}.".Contains(
            $".{target.Replace('/', '.')}.",
            StringComparison.Ordinal
        );

    private static GraphWeight ToWeight(GraphParameter parameter) =>
        new(parameter.Name, parameter.Path, parameter.Shape);

    private bool HasRate(GraphWeight weight) => _rates.Of(weight.Name, _config.Trainer.Epochs) > 0;

    private void CheckParts(List<string> newHeads)
    {
        foreach (var part in _config.StartFrom!.Rates.Keys)
        {
            if (
                _addressable.Exists(weight => LearningRateMultipliers.Covers(part, weight))
                || newHeads.Exists(name => LearningRateMultipliers.Covers(part, name))
            )
                continue;

            var depth = part.Count(character => character is '.' or '/');
            var known = _weights
                .Select(weight => Prefix(weight.Path, depth))
                .Prepend("heads")
                .Prepend(LearningRateMultipliers.Trunk)
                .Distinct();
            _reading.ReportKey(
                "start_from.rates",
                part,
                $"the graph has no trainable part '{part}'{NearestName.Hint(part, [.. known])}"
            );
        }

        static string Prefix(string path, int depth) =>
            path[
                ..path.Index()
                    .Where(each => each.Item is '.' or '/')
                    .Select(each => each.Index)
                    .Skip(depth)
                    .FirstOrDefault(path.Length)
            ];
    }
}
